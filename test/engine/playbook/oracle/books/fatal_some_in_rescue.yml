# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - command: "test {{ inventory_hostname }} != h1"
          any_errors_fatal: false
      rescue:
        - command: echo rescue
    - block:
        - command: "test {{ inventory_hostname }} != h2"
      always:
        - command: echo always
          when: inventory_hostname != 'h2'
        - command: "test {{ inventory_hostname }} != h3"
          any_errors_fatal: true
        - command: echo end of always
    - command: echo after
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: a second play }
