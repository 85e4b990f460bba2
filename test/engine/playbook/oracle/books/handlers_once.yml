- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: once
  handlers:
    - name: once
      debug: { msg: "once {{ inventory_hostname }}" }
      run_once: true
