# Keeps the operating system going without an operator: docs/operate/system-updates.md. The controller
# installs the updates. Variables: vars.yml.
- name: System
  hosts: all
  become: true
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Read the settings
      role_settings: {role: system, others: [../slurm]}

    - name: Look at the machine
      shell: |
        container=false missing=
        command -v python3 >/dev/null || missing=python3
        if systemd-detect-virt --quiet --container; then container=true
        else
          test -x /usr/sbin/logrotate || missing="$missing logrotate"
          test -x /usr/sbin/chronyd || missing="$missing chrony"
        fi
        printf '{"container": %s, "missing": "%s"}' $container "$missing"
      register: system_probe
      check_mode: false
      changed_when: false

    - name: Use the site's network
      import_tasks: network.yml

    # A node without an archive gets its updates through this role, so a failure here is ignored.
    - name: Install the packages
      apt:
        name: "{{ system_missing | difference(['chrony']) }}"
        update_cache: true
        install_recommends: false
        fail_on_autoremove: true
        lock_timeout: 900
      ignore_errors: "{{ 'python3' not in system_missing }}"
      when: system_missing is not subset(['chrony'])

    - import_tasks: ../lib/chrony.yml
      ignore_errors: true # noqa ignore-errors
      when: "'chrony' in system_missing"

    - name: Create the folders
      file: {path: "{{ item }}", state: directory, mode: '0755'}
      loop: "{{ system_files.values() | map('dirname') | unique | list + ['/etc/chrony/conf.d', '/var/lib/cluster-os-system'] }}"

    - name: Write the settings and the units
      copy: {src: "files/{{ item.key }}", dest: "{{ item.value }}", mode: '0644'}
      loop: "{{ system_files | dict2items }}"
      loop_control: {label: "{{ item.value }}"}
      notify: Load the settings

    - name: Keep apt from installing updates by itself
      file: {path: "/etc/systemd/system/{{ item }}", src: /dev/null, state: link, follow: false}
      loop: "{{ system_apt_timers }}"
      notify: Load the settings

    - name: Keep time with the other nodes
      template:
        src: chrony.conf.j2
        dest: /etc/chrony/conf.d/cluster-os-system.conf
        mode: '0644'
        # As arguments, because AppArmor lets chronyd read few files.
        validate: >-
          sh -c '! test -x /usr/sbin/chronyd || xargs -a "$0" -d "\n" /usr/sbin/chronyd -p >/dev/null ||
          ! echo chrony refuses system_time_servers' %s
      when: system_keeps_time
      notify: Restart chrony

    - name: Record where the artifacts are
      copy:
        content: "{{ cluster_os_artifact_folder }}"
        dest: /var/lib/cluster-os-system/artifact-folder
        mode: '0644'

    - name: Limit a kernel's trial at boot
      import_tasks: ../lib/enable.yml
      vars: {enable_units: [cluster-os-kernel-trial.timer]}
      when: not system_host.container

    - name: Apply the changes
      meta: flush_handlers

    # Containers share their host's clock.
    - name: Run chrony
      systemd: {name: chrony.service, state: started, enabled: true}
      when:
        - system_keeps_time and not system_host.container
        - "'chrony' not in system_missing or (chrony_installed is not failed and not ansible_check_mode)"

    - name: Look for the time zone
      stat: {path: "/usr/share/zoneinfo/{{ role_settings.system_timezone }}", follow: true, get_checksum: false}
      register: system_zone
      when: role_settings.system_timezone | default('') | length > 0

    - name: Check the time zone
      assert:
        that: system_zone.stat.isreg | default(false)
        fail_msg: "system_timezone: this node has no zone {{ role_settings.system_timezone }}; see: timedatectl list-timezones"
        quiet: true
      when: role_settings.system_timezone | default('') | length > 0

    # The module timezone would report a change in every run for a zone that is a link, as UTC is.
    - name: Set the time zone
      file: {path: /etc/localtime, src: "/usr/share/zoneinfo/{{ role_settings.system_timezone }}", state: link, follow: false}
      when: role_settings.system_timezone | default('') | length > 0
  handlers:
    - name: Load the site's network
      shell: "{{ system_network_load }}" # noqa command-instead-of-shell

    - name: Load the settings
      shell: | # noqa command-instead-of-module
        set -e
        systemctl daemon-reload
        systemctl stop {{ system_apt_timers | join(' ') }}
        systemctl reset-failed {{ system_apt_timers | join(' ') }} 2>/dev/null || true
        systemctl try-restart systemd-journald.service
        systemctl kill --signal HUP --kill-who main systemd-logind.service 2>/dev/null || true

    - name: Restart chrony
      command: systemctl try-restart chrony.service # noqa command-instead-of-module
      failed_when: false
