- name: Create the folder of the roles' environments
  file: {path: /var/lib/cluster-os-environments/roles, state: directory, mode: '0755'}

- name: Ask the role environments for the programs
  template: {src: programs.json.j2, dest: /var/lib/cluster-os-environments/roles/kubernetes.json, mode: '0644'}
  notify: Wake the role environments

- name: Configure containerd
  template: {src: containerd.toml.j2, dest: /var/lib/cluster-os-kubernetes/containerd.toml, mode: '0644'}

- name: Install the units of Kubernetes
  template: {src: unit.j2, dest: "/etc/systemd/system/{{ item.key }}.service", mode: '0644'}
  loop: "{{ lookup('file', 'units.yml') | from_yaml | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
  notify: Reload systemd
