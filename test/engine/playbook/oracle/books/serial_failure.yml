# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  serial: 1
  tasks:
    - fail: { msg: first }
      when: inventory_hostname == 'h1'
    - debug: { msg: on }
