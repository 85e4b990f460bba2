# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  max_fail_percentage: 0
  tasks:
    - block:
        - fail: { msg: x }
          when: inventory_hostname == 'h3'
      rescue:
        - debug: { msg: rescued }
    - debug: { msg: on }
