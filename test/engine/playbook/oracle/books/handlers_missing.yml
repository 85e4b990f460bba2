# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - debug: { msg: x }
      notify: nosuch
    - command: "true"
      changed_when: false
      notify: nosuch
