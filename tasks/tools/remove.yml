# Removes conda, micromamba, Apptainer, the shells' settings and the caches. The distribution's
# packages stay, because users' programs are linked against them.
- name: Remove the tools
  hosts: all
  become: true
  gather_facts: false
  tasks:
    # Or systemd may not know that its units are enabled: see ../lib/enable.yml.
    - name: Reload systemd
      systemd: {daemon_reload: true}

    - name: Find the timer
      stat: {path: /etc/systemd/system/cluster-os-caches.timer}
      register: tools_timer

    - name: Stop the timer
      systemd: {name: cluster-os-caches.timer, state: stopped, enabled: false}
      when: tools_timer.stat.exists

    - name: Remove the commands
      command: find /usr/local/bin -maxdepth 1 -lname '*/tasks/tools/*' -print -delete
      register: tools_links
      changed_when: tools_links.stdout != ''

    - name: Remove the files
      file: {path: "{{ item }}", state: absent}
      loop:
        - /etc/profile.d/zz-cluster-os-tools.sh
        - /opt/cluster-os/tools.sh
        - /opt/cluster-os/system-modules
        - /var/cache/cluster-os-tools-not-installed
        - /etc/conda/condarc.d/cluster-os.yml
        - /etc/xdg/pip/pip.conf
        - /usr/local/etc/ipython/ipython_config.py
        - /etc/systemd/system/cluster-os-caches.service
        - /etc/systemd/system/cluster-os-caches.timer
        - /var/lib/cluster-os-environments/roles/tools.json
        - /var/cache/cluster-os-users
