# The tasks of an `always` run on all hosts, those of a block in it do not.
# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - block:
        - command: "test {{ inventory_hostname }} != h2"
        - debug: { msg: nobody }
      always:
        - debug: { msg: always }
        - block:
            - debug: { msg: in a block }
    - debug: { msg: never }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: not either }
