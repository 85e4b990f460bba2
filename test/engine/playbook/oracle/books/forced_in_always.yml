# A host that fails in a block with an `always` runs that, and then the handlers that are forced.
# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  force_handlers: true
  tasks:
    - block:
        - command: "true"
          notify: told
        - command: "test {{ inventory_hostname }} != h2"
      always:
        - command: echo always
    - command: echo after
  handlers:
    - name: told
      command: echo told
    - name: never
      command: echo never
