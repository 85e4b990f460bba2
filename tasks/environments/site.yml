# Conda environments on every node: docs/cluster/environments.md. The playbook tells the service
# cluster-os-environments what is wanted. That builds, mounts and writes the modules, so that no
# long work holds the node's lock.
- name: Environments
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - import_tasks: main.yml
  handlers:
    - name: Reload systemd
      systemd: {daemon_reload: true}

    - name: Restart the service
      command: systemctl try-restart cluster-os-environments.service # noqa command-instead-of-module

    - name: Wake the service
      command: systemctl try-reload-or-restart cluster-os-environments.service # noqa command-instead-of-module
