# The encrypted mesh, as each member makes it on itself. All about the others comes from the list
# that its agent makes of their signed records; nobody else is asked.
- name: Encrypted mesh, on this machine
  hosts: this_node
  connection: local
  gather_facts: false
  vars_files:
    - ../tasks/wireguard/vars.yml
  tasks:
    - import_tasks: ../tasks/wireguard/main.yml

    - import_tasks: ../tasks/wireguard/firewall.yml
      when: cluster_os_ports is defined

    # The agent runs the same program when members change. A dry run has shown the peers already.
    - name: Apply the list of members
      command:
        cmd: "{{ mesh_members }} {{ 'firewall names' if ansible_check_mode else '' }}"
        stdin: "{{ cluster_os_mesh_list | default('') }}"
      register: mesh_applied
      check_mode: false
      changed_when: mesh_applied.stdout | length > 0
      when: mesh_is_listed
  handlers:
    - import_tasks: ../tasks/wireguard/handlers.yml

    # Last, so that its failure costs no tunnel.
    - name: Load the firewall
      systemd: {name: cluster-os-firewall.service, state: restarted}
