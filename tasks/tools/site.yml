# Compilers, everyday programs, conda and Apptainer on every node: docs/operate/software.md.
- name: Tools
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - import_tasks: main.yml
  handlers:
    - import_tasks: ../lib/reload.yml
      vars: {reload_units: ['cluster-os-caches.*']}

    - name: Wake the role environments
      shell: systemctl try-reload-or-restart cluster-os-environments.service || true # noqa command-instead-of-module
