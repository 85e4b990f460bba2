# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - block:
        - fail: { msg: x }
          when: inventory_hostname == 'h1'
        - debug: { msg: others }
      rescue:
        - debug: { msg: rescued }
    - debug: { msg: on }
