name: nbgrader
version: 1.0.0
receipts: true
opt_in: true
remove: remove.yml
after: [environments]
controller: run

commands:
  course:
    about: "Set up a course: its students, teachers, environment and hours"
    bundled: operator
    waits: true
    usage: "[action] [name] [file]"
    actions:
      add NAME LIST: add the course with a class list; run it again for latecomers
    options:
      --teachers <names>: login names or addresses, a,b; an unknown one gets an account
      --seats <count>: how many seats the teachers can give to students, used ones included (5 for a new course)
      --environment <file>: the course's software, as for env add
      --hours <hours>: a weekly lesson, such as "Tue 10:00-12:00"; may be repeated; none removes all
      --nodes <group>: the group of nodes that is kept for the lessons (all)
      --expires <day>: the last day of the students' accounts, as 2027-06-30, or never
      --prefix <letters>: goes before a student number in a login name (s)
      --columns <headings>: headings that are not known, as login=Kennung,number=Nr
      --encoding <name>: the code page of a list that is not Unicode (detected)
      --same-person: give a removed user's uid and files back
      --out <file>: the CSV file for the invitations (beside the operator key)
      --force: replace that file
      --valid-for <time>: how long an invitation works (14d)
      --url <address>: the hub's address in the invitations (as in status)
      --check: show what would change, and change nothing
    examples: ['add physics class.csv --teachers ada@example.edu --environment environment.yml --hours "Tue 10:00-12:00"']
