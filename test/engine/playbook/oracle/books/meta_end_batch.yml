# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  serial: 1
  tasks:
    - debug: { msg: one }
    - meta: end_batch
      when: inventory_hostname == 'h2'
    - debug: { msg: two }
