# /shared on every node, with the users' homes: docs/operate/storage.md. It needs the variables that a
# cluster's agents provide. Settings: vars.yml.
- name: Shared folder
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

    - name: Load the firewall table
      systemd: {name: "{{ shared_unit }}-guard.service", enabled: true, state: restarted}
      when: not shared_is_nfs and not ansible_check_mode
