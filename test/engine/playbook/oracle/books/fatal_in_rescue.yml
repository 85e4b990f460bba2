# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - block:
        - command: "false"
      rescue:
        - block:
            - command: "test {{ inventory_hostname }} != h3"
            - debug: { msg: never }
      always:
        - debug: { msg: always }
        - block:
            - debug: { msg: in a block }
