- name: Read the settings
  role_settings: {role: kubernetes, others: [../lib]}

- name: Check that the distribution can get its programs
  assert:
    that: kubernetes_kind == 'k3s' or 'environments' in cluster_os_roles
    fail_msg: kubernetes_distribution upstream needs the role environments
    quiet: true

- name: Read the hardware and the packages
  shell: | # noqa risky-shell-pipe
    container=false overlaps=false missing=
    if systemd-detect-virt --quiet --container; then container=true; fi
    if ip -4 route show root 10.42.0.0/15 | grep -qvE ' dev (cni0|flannel|kube-)'; then overlaps=true; fi
    for name in {{ kubernetes_packages | join(' ') }}; do
      dpkg-query -W -f '${Status}' "$name" 2>/dev/null | grep -q 'ok installed' || missing="$missing $name"
    done
    printf '{"cpus": %s, "cores": %s, "memory_mb": %s, "container": %s, "overlaps": %s, "missing": "%s"}' \
      "$(nproc --all)" "$(lscpu --all --parse=socket,core | grep -v '^#' | sort -u | wc -l)" \
      "$(awk '/^MemTotal:/ { printf "%.0f", int($2 / 1024) }' /proc/meminfo)" $container $overlaps "$missing"
  register: kubernetes_probe
  check_mode: false
  changed_when: false

- name: Install the packages
  when: kubernetes_host.missing and not kubernetes_left_out
  block:
    # The package would start an etcd of its own on our ports.
    - name: Keep Debian's etcd from starting
      systemd: {name: etcd.service, masked: true}
      when: "'etcd-server' in kubernetes_host.missing"

    - name: Install them
      apt:
        name: "{{ kubernetes_packages }}"
        install_recommends: false
        update_cache: true
        lock_timeout: 900

- name: Create the folder of its state
  file: {path: /var/lib/cluster-os-kubernetes, state: directory, owner: root, group: root, mode: '0700'}

- name: Remove the planner of earlier releases
  file: {path: "{{ item }}", state: absent}
  loop: [/etc/systemd/system/cluster-os-kubernetes-leader.service, /var/lib/cluster-os-kubernetes-plan]

- name: Install the common units
  template: {src: "units/{{ item }}.j2", dest: "/etc/systemd/system/{{ item }}", mode: '0644'}
  loop:
    - cluster-os-kubernetes.service
    - kube-api-proxy.service
    - kube-api-proxy.socket
    - kube-firewall.service
  notify: [Reload systemd, Reload the firewall]
