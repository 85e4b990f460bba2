# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - fail: { msg: x }
      when: inventory_hostname == 'h1'
      ignore_errors: true
    - debug: { msg: on }
