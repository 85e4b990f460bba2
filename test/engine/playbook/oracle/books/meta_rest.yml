# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - meta: noop
    - meta: reset_connection
    - meta: refresh_inventory
    - meta: noop
      when: false
    - debug: { msg: on }
