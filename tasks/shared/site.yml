# /shared on every node, with the users' homes: docs/cluster/shared.md. It needs the variables that a
# cluster's agents provide. Settings: vars.yml.
- name: Shared folder
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - import_tasks: main.yml
