# Conda environments on every node: docs/operate/software.md. The playbook writes the settings.
# The controller builds and mounts the environments, so that no long work holds the node's lock.
- name: Environments
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - import_tasks: main.yml
  handlers:
    - import_tasks: ../lib/reload.yml
      vars: {reload_units: ['cluster-os-environments*']}
