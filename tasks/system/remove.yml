# Gives updates back to the distribution. The boot loader's settings stay, as they choose the kernel.
- name: Remove the settings of the system
  hosts: all
  become: true
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Remove the files
      file: {path: "{{ item }}", state: absent}
      loop: >-
        {{ system_files.values() | list
           + system_apt_timers | map('regex_replace', '^', '/etc/systemd/system/') | list
           + ['/etc/chrony/conf.d/cluster-os-system.conf', '/usr/lib/clock-epoch',
              '/etc/systemd/system/timers.target.wants/cluster-os-kernel-trial.timer'] }}
      notify: Reload systemd

    - name: Remove the settings of the site's network
      file: {path: "{{ item }}", state: absent}
      loop: "{{ system_network_files | map(attribute='dest') | list }}"
      notify: Load the site's network
  handlers:
    - name: Load the site's network
      shell: "{{ system_network_load }}" # noqa command-instead-of-shell

    - name: Reload systemd
      systemd: {daemon_reload: true}
