- hosts: all
  gather_facts: false
  serial: [1, 2]
  tasks:
    - { name: batch, debug: { msg: "{{ ansible_play_batch }}" } }
    - { name: fails on h1, command: "{{ 'false' if inventory_hostname == 'h3' else 'true' }}" }
    - { name: after, debug: { msg: after } }
