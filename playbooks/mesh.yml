# The encrypted mesh, as each member makes it on itself: the agent starts it whenever members change.
# All about the others comes from their signed records; nobody else is asked.
- name: Encrypted mesh, on this machine
  hosts: this_node
  connection: local
  gather_facts: false
  vars_files:
    - ../tasks/wireguard/vars.yml
  tasks:
    - import_tasks: ../tasks/wireguard/main.yml

    # First in the file, so that a node's own name is its mesh address too and not 127.0.1.1.
    - name: Resolve the names of nodes and services
      blockinfile:
        path: /etc/hosts
        marker: '# {mark} cluster-os'
        block: "{{ cluster_os_hosts | default([]) | join('\n') }}"
        insertbefore: BOF
        unsafe_writes: true
      when: cluster_os_hosts is defined or '# BEGIN cluster-os' in lookup('file', '/etc/hosts', errors='ignore') | string

    - import_tasks: ../tasks/wireguard/firewall.yml
      when: cluster_os_ports is defined
  handlers:
    - import_tasks: ../tasks/wireguard/handlers.yml

    # Last, so that its failure costs no tunnel.
    - name: Load the firewall
      systemd: {name: cluster-os-firewall.service, state: restarted}
