# The cluster's accounts, with the same ids on every node: docs/operate/users.md.
- name: Users
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - ../lib/node-share.yml
    - vars.yml
  tasks:
    - name: Read the settings
      role_settings: {role: users, others: [../lib, ../shared]}

    - import_tasks: ../lib/packages.yml
      vars: {packages_wanted: [python3], packages_unless: command -v python3}

    - import_tasks: main.yml
      when: packages_missing.stdout == '' or not ansible_check_mode

    - import_tasks: logins.yml
      when: not users_by_hand
