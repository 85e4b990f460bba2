# An encrypted full mesh (interface cos0) of all hosts of the inventory. It runs under this
# project's engine and under ansible-core alike. Settings: tasks/wireguard/meta/argument_specs.yml.
- name: Encrypted mesh
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - ../tasks/wireguard/vars.yml
  tasks:
    - import_tasks: ../tasks/wireguard/main.yml
  handlers:
    - import_tasks: ../tasks/wireguard/handlers.yml
