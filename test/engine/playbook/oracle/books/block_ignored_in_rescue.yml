# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - command: "false"
          ignore_errors: true
        - debug: { msg: on }
      rescue:
        - debug: { msg: never }
    - block:
        - command: "false"
      rescue:
        - command: "false"
          ignore_errors: true
        - debug: { msg: after }
