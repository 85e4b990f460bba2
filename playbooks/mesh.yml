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

    - import_tasks: ../tasks/wireguard/hosts.yml
      when: cluster_os_hosts is defined or lookup('file', '/etc/hosts', errors='ignore') | string is search('# BEGIN cluster-os|[.]outside-mesh')

    - import_tasks: ../tasks/wireguard/firewall.yml
      when: cluster_os_ports is defined
  handlers:
    - import_tasks: ../tasks/wireguard/handlers.yml

    # Last, so that its failure costs no tunnel.
    - name: Load the firewall
      systemd: {name: cluster-os-firewall.service, state: restarted}
