# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      user_ports:
        description: Who reaches the ports that users open. `lan` opens them to everybody.
        type: str
        default: members
        choices: [members, lan]
      lan_ports:
        description: >-
          Ports that are open on purpose, even a user's or one of `mesh_ports`. mosh needs `60000-61000/udp`. List the
          port of a VPN on the nodes too.
        type: list
        elements: str
        context:
          max_items: 256
          pattern: '[0-9]{1,5}(-[0-9]{1,5})?(/(tcp|udp))?'
          takes: 'a list of up to 256 ports such as [8080/tcp, 60000-61000/udp]'
      inside_interfaces:
        description: >-
          Interfaces that may reach mesh addresses, `mesh_ports` and users' ports, such as the bridge of your own
          containers. `docker0`, `podman0` and `virbr0` always may.
        type: list
        elements: str
        context:
          max_items: 256
          pattern: '\w[\w.-]{0,14}'
          takes: 'a list of up to 256 interfaces such as [br-1a2b3c]'
      cos0_port:
        description: The UDP port of WireGuard.
        type: int
        default: 51820
        context: {min: 1, max: 65535, set_by: the inventory}
      cluster_id:
        description: Which cluster this is. Addresses are derived from it.
        type: str
        default: cluster-os
        context: {set_by: the inventory}
      cos0_endpoint:
        description: Where the others reach the host.
        type: str
        context: {set_by: the inventory, default_text: '`ansible_host`, then the host''s name'}
      cos0_network:
        description: A of the mesh's 10.A.0.0/16; neither 42 nor 43.
        type: int
        context: {min: 0, max: 255, set_by: the inventory, default_text: 'derived from `cluster_id`'}
      cos0_host:
        description: The host's place in that network.
        type: int
        context: {min: 1, max: 65534, set_by: the inventory, default_text: derived from its name}
      cos0_ipv6:
        description: The host's IPv6 address in the mesh.
        type: str
        context: {set_by: the inventory, default_text: 'derived from `cluster_id` and its name'}
