# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  max_fail_percentage: 34
  tasks:
    - fail: { msg: x }
      when: inventory_hostname == 'h3'
    - debug: { msg: on }
    - fail: { msg: y }
      when: inventory_hostname == 'h1'
    - debug: { msg: never }
