# A failure that only an outer `always` stands around is fatal at once.
# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - block:
            - debug: { msg: before }
          always:
            - command: "test {{ inventory_hostname }} != h2"
              any_errors_fatal: true
      always:
        - block:
            - debug: { msg: never }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: not either }
