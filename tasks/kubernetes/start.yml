- name: Install kubectl
  copy: {src: kubectl, dest: /usr/local/bin/kubectl, mode: '0755'}
  when: not kubernetes_left_out

- name: Write the settings
  copy:
    content: "{{ kubernetes_settings | to_json }}\n"
    dest: /var/lib/cluster-os-kubernetes/settings.json
    mode: '0600'
  no_log: true

- import_tasks: ../lib/enable.yml
  vars: {enable_units: [cluster-os-kubernetes.service]}

- name: Apply the changes
  meta: flush_handlers
