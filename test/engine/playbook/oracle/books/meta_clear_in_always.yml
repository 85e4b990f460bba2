# A failure that a block is to pass on after its `always` is forgotten there.
# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - command: "test {{ inventory_hostname }} != h2"
      always:
        - meta: clear_host_errors
        - command: echo always
    - command: echo after
    - block:
        - block:
            - command: "test {{ inventory_hostname }} != h3"
          always:
            - meta: clear_host_errors
            - command: echo inner
        - command: echo outer
    - command: echo end
- hosts: all
  gather_facts: false
  tasks:
    - command: echo next
