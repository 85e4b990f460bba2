# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: one }
    - meta: end_play
      when: inventory_hostname == 'h1'
    - debug: { msg: never }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: next play }
