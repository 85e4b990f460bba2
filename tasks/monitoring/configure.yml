- name: Create the folder
  file: {path: "{{ monitoring_folder }}", state: directory, owner: root, group: prometheus, mode: '0750'}

- name: Write the settings
  copy:
    content: "{{ monitoring_files[item] | to_nice_json }}\n"
    dest: "{{ monitoring_folder }}/{{ item }}"
    group: prometheus
    mode: '0640'
  loop: [prometheus.yml, alertmanager.yml, alertmanager-web.yml]
  no_log: true
  notify: Restart what runs

- name: Write the rules
  copy:
    content: "{{ lookup('file', 'rules.yml') | replace('for: 2m', 'for: ' ~ role_settings.monitoring_alert_after) }}\n"
    dest: "{{ monitoring_folder }}/rules.yml"
    mode: '0644'
  notify: Restart what runs

- name: Install the units, which the controller starts
  template: {src: unit.j2, dest: "/etc/systemd/system/cluster-os-monitoring-{{ item }}.service", mode: '0644'}
  loop: "{{ monitoring_units }}"
  notify: [Reload systemd, Restart what runs]
