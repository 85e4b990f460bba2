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

    - import_tasks: ../lib/packages.yml
      vars:
        packages_wanted: "{{ monitoring_packages + ['python3'] }}"
        # They would listen on every address. One that the site has installed is left alone.
        packages_masked: "{{ dict(monitoring_packages | zip(monitoring_packages)) }}"

    - import_tasks: configure.yml
      when: packages_missing.stdout == '' or not ansible_check_mode
  handlers:
    - import_tasks: ../lib/reload.yml
      vars: {reload_units: ['cluster-os-monitoring-*']}

    - name: Restart what runs
      command: systemctl try-restart 'cluster-os-monitoring-*.service' # noqa command-instead-of-module
