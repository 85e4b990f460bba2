# Prometheus, its node exporter and Alertmanager on the mesh: docs/operate/monitoring.md. Settings: vars.yml.
- name: Monitoring
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - name: Read the settings
      role_settings: {}

    - name: Check the receivers
      assert:
        that:
          - not monitoring_to or '' not in [monitoring_mail['from'], monitoring_relay]
          - monitoring_url is match('(https?://[!-~]+)?$')
        fail_msg: monitoring_mail_to needs monitoring_mail_from and monitoring_mail_relay; the webhook is an http or https URL
        quiet: true

    - name: Find the packages that are missing
      shell: | # noqa risky-shell-pipe
        for name in {{ monitoring_packages | join(' ') }} python3; do
          dpkg-query -W -f '${Status}' "$name" 2>/dev/null | grep -q 'ok installed' || echo "$name"
        done
      register: monitoring_missing
      check_mode: false
      changed_when: false

    # They would listen on every address. One that the site has installed is left alone.
    - name: Keep the packages' own services from starting
      systemd: {name: "{{ item }}.service", masked: true}
      loop: "{{ monitoring_packages | select('in', monitoring_missing.stdout_lines) | list }}"

    - name: Install the packages
      apt: {name: "{{ monitoring_missing.stdout_lines }}", install_recommends: false, update_cache: true, lock_timeout: 900}
      when: monitoring_missing.stdout != ''

    - import_tasks: configure.yml
      when: monitoring_missing.stdout == '' or not ansible_check_mode
  handlers:
    - name: Reload systemd
      systemd: {daemon_reload: true}

    - name: Restart what runs
      command: systemctl try-restart 'cluster-os-monitoring-*.service' # noqa command-instead-of-module
