# A failure takes the hosts along that are in no rescue; the play ends once all are taken.
# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - command: "test {{ inventory_hostname }} != h1"
        - block:
            - command: "test {{ inventory_hostname }} != h2"
              any_errors_fatal: true
          always:
            - debug: { msg: inner }
      rescue:
        - command: echo rescue
        - debug: { msg: rescued }
    - command: echo after
    - command: "test {{ inventory_hostname }} != h3"
    - command: echo last
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: a second play }
