- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - { name: one fails, command: "{{ 'false' if inventory_hostname == 'h2' else 'true' }}" }
    - { name: not reached, debug: { msg: no } }
- hosts: all
  gather_facts: false
  tasks:
    - { name: not reached either, debug: { msg: no } }
