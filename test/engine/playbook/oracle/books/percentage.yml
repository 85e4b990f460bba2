- hosts: all
  gather_facts: false
  max_fail_percentage: 30
  tasks:
    - { name: one fails, command: "{{ 'false' if inventory_hostname == 'h2' else 'true' }}" }
    - { name: not reached, debug: { msg: no } }
