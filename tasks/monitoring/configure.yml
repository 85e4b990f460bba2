# Its messages may show the webhook's token.
- name: Let Alertmanager read its settings
  command:
    argv: [amtool, check-config]
    stdin: "{{ monitoring_files['alertmanager.yml'] | to_json }}"
  register: monitoring_checked
  check_mode: false
  changed_when: false
  failed_when: false
  no_log: true
  when: monitoring_to or monitoring_url

- name: Check the receivers' addresses
  assert:
    that: monitoring_checked.rc | default(0) == 0
    fail_msg: >-
      Alertmanager refuses {{ ((['the secret webhook' if 'webhook' in cluster_os_secrets else 'monitoring_webhook'] if monitoring_url else [])
        + (['a setting monitoring_mail_*'] if monitoring_to else [])) | join(' or ') }}
    quiet: true

- name: Create the folder
  file: {path: "{{ monitoring_folder }}", state: directory, owner: root, group: prometheus, mode: '0750'}

- name: Write the settings
  copy:
    content: "{{ monitoring_files[item] | to_nice_json }}\n"
    dest: "{{ monitoring_folder }}/{{ item }}"
    group: prometheus
    mode: '0640'
    validate: "{{ 'promtool check config --syntax-only %s' if item == 'prometheus.yml' else omit }}"
  loop: [prometheus.yml, alertmanager.yml, alertmanager-web.yml]
  no_log: true
  notify: Restart what runs

- name: Write the rules
  copy:
    content: "{{ lookup('file', 'rules.yml') | replace('for: 2m', 'for: ' ~ role_settings.monitoring_alert_after) }}\n"
    dest: "{{ monitoring_folder }}/rules.yml"
    mode: '0644'
    validate: promtool check rules %s
  notify: Restart what runs

- name: Install the units, which the controller starts
  template: {src: unit.j2, dest: "/etc/systemd/system/cluster-os-monitoring-{{ item }}.service", mode: '0644'}
  loop: "{{ monitoring_units }}"
  notify: [Reload systemd, Restart what runs]
