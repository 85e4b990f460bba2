- hosts: all
  gather_facts: false
  force_handlers: true
  any_errors_fatal: true
  tasks:
    - command: "true"
      notify: handler
    - command: "false"
      when: inventory_hostname == 'h1'
    - debug: { msg: nobody }
  handlers:
    - name: handler
      debug: { msg: handled }
