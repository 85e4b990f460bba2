# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: b
  handlers:
    - name: a
      command: "true"
    - name: b
      command: "true"
      notify: [a, c]
    - name: c
      debug: { msg: c }
