# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  serial: 2
  max_fail_percentage: 40
  tasks:
    - fail: { msg: x }
      when: inventory_hostname == 'h1'
    - debug: { msg: never }
