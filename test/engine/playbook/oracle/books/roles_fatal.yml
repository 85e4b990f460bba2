# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  roles:
    - { role: half, any_errors_fatal: true }
  tasks:
    - debug: { msg: never }
