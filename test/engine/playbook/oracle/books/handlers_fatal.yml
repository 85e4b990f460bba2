# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: [broken, after]
    - meta: flush_handlers
    - debug: { msg: never }
  handlers:
    - name: broken
      command: "test {{ inventory_hostname }} != h2"
      any_errors_fatal: true
    - name: after
      debug: { msg: after }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: not either }
