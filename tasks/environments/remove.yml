# Takes the environments off a node. Running jobs keep the files that they have open.
- name: Remove the environments
  hosts: all
  become: true
  gather_facts: false
  tasks:
    # Or systemd may not know that its units are enabled: see ../lib/enable.yml.
    - name: Reload systemd
      systemd: {daemon_reload: true}

    - name: Find the service
      stat: {path: /etc/systemd/system/cluster-os-environments.service}
      register: environments_unit

    - name: Stop answering users, and end their builds
      command: # noqa command-instead-of-module
        argv:
          - systemctl
          - stop
          - cluster-os-environments-user*
          - cluster-os-environments-build-*
      changed_when: true
      when: environments_unit.stat.exists

    - name: Stop the service
      systemd: {name: cluster-os-environments.service, state: stopped, enabled: false}
      when: environments_unit.stat.exists

    - name: Unmount the environments, and remove their modules and kernels
      command: "{{ playbook_dir }}/cluster-os-env remove"
      changed_when: true
      when: environments_unit.stat.exists

    - name: Stop offering the modules over SSH
      lineinfile: {path: /etc/bash.bashrc, regexp: '/opt/cluster-os/modules\.sh # Cluster-OS$', state: absent}

    - name: Remove the service and its files
      file: {path: "{{ item }}", state: absent}
      loop:
        - /etc/systemd/system/cluster-os-environments.service
        - /etc/systemd/system/sockets.target.wants/cluster-os-environments-user.socket
        - /etc/systemd/system/cluster-os-environments-user.socket
        - /etc/systemd/system/cluster-os-environments-user@.service
        - /etc/profile.d/cluster-os-kernels.sh
        - /etc/profile.d/zz-cluster-os-loaded.sh
        - /etc/profile.d/cluster-os-environments.sh
        - /opt/cluster-os/modules.sh
        - /opt/cluster-os/Rprofile
        - /opt/cluster-os/lmod-messages.lua
        - /usr/local/bin/module
        - /run/cluster-os-environments/archspec
        - /run/cluster-os-environments/cpu-levels-v1
        - /var/lib/cluster-os-environments
        - /var/cache/cluster-os-environments
