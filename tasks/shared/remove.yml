# Unmounts /shared and gives the users their local homes back. The volume and its files stay on the
# servers, and return when the role is switched on again.
- name: Stop the shared folder
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - name: Unmount, and stop the server
      command:
        argv: ["{{ shared_run }}", stop]
        removes: "{{ shared_state }}/view.json"

    # glusterd's drop-in may belong to a copy of the role.
    - name: Find the files that this role has written
      command:
        argv: "{{ ['grep', '-lsF', shared_header] + (shared_mount_files | combine(shared_gluster_files)).values() | list }}"
      register: shared_written
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Remove them
      file: {path: "{{ item }}", state: absent}
      loop: "{{ shared_written.stdout_lines + [shared_state ~ '/set-up'] }}"

    - name: Reload systemd
      systemd: {daemon_reload: true}

    - name: Restore the local homes
      command:
        argv: ["{{ shared_run }}", restore]
        removes: /var/lib/cluster-os-users

    - name: Remove the handouts from Git's settings
      blockinfile: {path: /etc/gitconfig, marker: "# {mark} handouts of the role {{ shared_name }}", state: absent, create: true, mode: "0644"}

    - name: Remove the profile from commands over SSH
      lineinfile: {path: /etc/bash.bashrc, line: "{{ shared_bashrc }}", state: absent}

    - name: Remove the lists of trusted repositories, and Git's remote helper
      file: {path: "{{ item }}", state: absent}
      loop: ["{{ shared_handouts }}", "{{ shared_git_remote }}", "/etc/{{ shared_unit }}-projects.gitconfig"]

    - name: Remove the settings
      file: {path: "{{ shared_state }}/{{ item }}", state: absent}
      loop: [users-v1.json, waiting-v1.json, view.json]
