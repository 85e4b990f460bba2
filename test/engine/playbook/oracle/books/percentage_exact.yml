# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  serial: 2
  max_fail_percentage: 50
  tasks:
    - fail: { msg: x }
      when: inventory_hostname == 'h1'
    - debug: { msg: on }
