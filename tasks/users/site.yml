# The cluster's accounts, with the same ids on every node: docs/cluster/users.md.
- name: Users
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - import_tasks: main.yml
  handlers:
    - name: Reload sshd
      command: systemctl try-reload-or-restart ssh.service # noqa command-instead-of-module
