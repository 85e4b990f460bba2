- name: Read the settings
  role_settings: {role: kubernetes, others: [../lib]}

- name: Check that the distribution can get its programs
  assert:
    that: kubernetes_kind == 'k3s' or 'environments' in cluster_os_roles
    fail_msg: kubernetes_distribution upstream needs the role environments
    quiet: true

- name: Read the hardware
  shell: | # noqa risky-shell-pipe
    container=false overlaps=false
    if systemd-detect-virt --quiet --container; then container=true; fi
    if ip -4 route show root 10.42.0.0/15 | grep -qvE ' dev (cni0|flannel|kube-)'; then overlaps=true; fi
    printf '{"cpus": %s, "cores": %s, "total_mb": %s, "memory_mb": %s, "container": %s, "overlaps": %s}' \
      "$(nproc --all)" "$(lscpu --all --parse=socket,core | grep -v '^#' | sort -u | wc -l)" \
      "$(awk '/^MemTotal:/ { print int($2 / 1024) }' /proc/meminfo)" \
      "$(sh -c {{ lookup('file', '../lib/memory-mb') | quote }})" $container $overlaps
  register: kubernetes_probe
  check_mode: false
  changed_when: false

# Debian's installer leaves the package busybox, which conflicts with busybox-static.
- name: Find busybox
  stat: {path: /bin/busybox, get_checksum: false}
  register: kubernetes_busybox

# Debian's etcd would start on our ports.
- import_tasks: ../lib/packages.yml
  vars: {packages_wanted: "{{ kubernetes_packages }}", packages_masked: {etcd-server: etcd}}
  when: not kubernetes_left_out

- name: Create the folder of its state
  file: {path: /var/lib/cluster-os-kubernetes, state: directory, owner: root, group: root, mode: '0700'}

- name: Install the common units
  template: {src: "{{ item }}.j2", dest: "/etc/systemd/system/{{ item }}", mode: '0644'}
  loop:
    - cluster-os-kubernetes.service
    - kube-api-proxy.service
    - kube-api-proxy.socket
    - kube-firewall.service
  notify: [Reload systemd, Reload the firewall]
