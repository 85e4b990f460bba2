- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: "book {{ given }}" }
