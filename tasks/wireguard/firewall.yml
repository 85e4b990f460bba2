# A member's firewall. At boot, cos0.service has it loaded before the network comes up.
- name: Write the firewall
  template:
    src: firewall.nft.j2
    dest: /etc/cluster-os/firewall.nft
    owner: root
    group: root
    mode: '0600'
    validate: nft --check --file %s
  notify: Load the firewall

- name: Check that the firewall is loaded
  command: nft list chain inet cluster_os addresses
  register: mesh_firewall
  check_mode: false
  changed_when: "'drop' not in mesh_firewall.stdout"
  failed_when: false
  notify: Load the firewall
