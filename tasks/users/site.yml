# The cluster's accounts, with the same ids on every node: docs/operate/users.md.
- name: Users
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - name: Read the settings
      role_settings: {role: users, others: [../lib, ../shared]}

    - name: Look for Python
      shell: command -v python3
      register: users_python
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Install it
      apt: {name: python3, update_cache: true, install_recommends: false, lock_timeout: 900}
      when: users_python.rc != 0

    - import_tasks: main.yml
      when: users_python.rc == 0 or not ansible_check_mode
  handlers:
    - name: Reload sshd
      command: systemctl try-reload-or-restart ssh.service # noqa command-instead-of-module
