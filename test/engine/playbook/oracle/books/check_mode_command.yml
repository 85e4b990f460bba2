- hosts: h1
  gather_facts: false
  tasks:
    - command: echo x
      check_mode: true
