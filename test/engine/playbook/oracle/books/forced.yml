- hosts: all
  gather_facts: false
  force_handlers: true
  tasks:
    - command: "true"
      notify: handler
    - command: "false"
      when: inventory_hostname == 'h1'
    - command: "true"
      notify: last
    - debug: { msg: not on h1 }
  handlers:
    - name: handler
      debug: { msg: handled }
    - name: last
      debug: { msg: last handled }
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: handler
    - command: "false"
      when: inventory_hostname == 'h2'
  handlers:
    - name: handler
      debug: { msg: handled }
