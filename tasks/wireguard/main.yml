# The mesh on one host: programs, a key that is made here and stays here, addresses, the peers, and
# a unit that brings cos0 up at boot. Everything that others gave is checked before it is used.
- name: Validate the inventory variables
  assert:
    that:
      - item.value | string is match(item.pattern)
      - item.most is undefined or item.value | int <= item.most
    fail_msg: >-
      {{ item.name }} of {{ inventory_hostname | to_json }} is refused: {{ item.origin }};
      found {{ item.value | string | to_json }}
    quiet: true
  loop: "{{ mesh_checks }}"
  loop_control:
    label: "{{ item.name }}"

- name: Claim the overlay addresses
  set_fact:
    mesh_claim:
      name: "{{ inventory_hostname }}"
      ipv4: "{{ mesh_ipv4 }}"
      ipv6: "{{ mesh_ipv6 }}"

- name: Check that no other host has the address
  assert:
    that: mesh_claims | selectattr('ipv4', 'equalto', mesh_ipv4) | list | length == 1
    fail_msg: >-
      {{ mesh_ipv4 }} belongs to more than one host
      ({{ mesh_claims | selectattr('ipv4', 'equalto', mesh_ipv4) | map(attribute='name') | join(', ') }});
      give one of them a cos0_host of its own in the inventory
    quiet: true
  when: not mesh_is_member

# A machine that has all it needs asks no archive. The kernel is tried in a throw-away namespace.
- name: Find the programs that are missing
  shell: |
    command -v wg >/dev/null || echo wireguard-tools
    command -v wireguard-go >/dev/null || test -d /sys/module/wireguard ||
      unshare --net ip link add cos0 type wireguard 2>/dev/null || echo wireguard-go
  check_mode: false
  changed_when: false
  register: mesh_missing

- name: Install WireGuard's programs
  package:
    name: "{{ mesh_missing.stdout_lines }}"
    state: present
    update_cache: true
    fail_on_autoremove: true
  when: mesh_missing.stdout | length > 0

- import_tasks: key.yml

# The public half, routes that the overlay would hide, whether the unit is new or has lost its
# interface, whether an agent lists the members, and the peers known until now. Where IPv6 was
# switched off no new interface would come up, so the old one is kept for its IPv4.
- name: Read the key, routes and unit state
  shell: | # noqa risky-shell-pipe
    set -e
    if test -e {{ mesh_folder }}/cos0.key; then
      key=$(cat {{ mesh_folder }}/cos0.key | wg pubkey)
      echo "key: $key"
    fi
    for kind in root match; do ip -4 route show $kind 10.{{ mesh_network }}.0.0/16; done |
      sed '/^default/d; / dev cos0 /d; /^unreachable/d; s/^/route: /'
    if test -e /etc/systemd/system/cos0.service; then
      case $(ip -o address show dev cos0 up scope global 2>/dev/null) in
        *' inet '*' inet6 '*) ;;
        *) ! systemctl -q is-active cos0 ||
          grep -qsx 1 /proc/sys/net/ipv6/conf/default/disable_ipv6 || echo 'unit: broken' ;;
      esac
    else
      test -e /sys/class/net/cos0 || echo 'unit: new'
    fi
    test ! -e /run/cluster-os/mesh.members || echo 'members: listed'
    cat {{ mesh_folder }}/cos0.conf 2>/dev/null || true
  check_mode: false
  changed_when: false
  register: mesh_probe

- name: Check that the overlay overlaps no route of the host
  assert:
    that: mesh_overlaps | length == 0
    fail_msg: >-
      10.{{ mesh_network }}.0.0/16 overlaps what {{ inventory_hostname }} reaches already
      ({{ mesh_overlaps | to_json }});
      {{ 'set another cos0_network in the inventory' if not mesh_is_member
         else 'remove that route, or create the cluster with another network: cluster-os cluster init --ipv4' }}
    quiet: true

- name: Write the addresses
  template:
    src: cos0.env.j2
    dest: "{{ mesh_folder }}/cos0.env"
    owner: root
    group: root
    mode: '0600'
  notify: Restart cos0

# Where check mode did not make the key there is nothing to say about peers yet.
- name: Configure the peers
  when: not mesh_is_listed and mesh_key.stdout | length > 0
  block:
    - name: Check the public key
      assert:
        that: mesh_public_key is match(mesh_key_pattern)
        fail_msg: >-
          the public key of {{ inventory_hostname }} is refused: it comes from the host itself,
          by wg pubkey, and is {{ mesh_public_key | to_json }}
        quiet: true

    - name: Publish the peer entry
      set_fact:
        mesh_peer: "{{ mesh_stanza }}"

    - name: Write the peers
      template:
        src: cos0.conf.j2
        dest: "{{ mesh_folder }}/cos0.conf"
        owner: root
        group: root
        mode: '0600'
      register: mesh_peers
      notify: Reload cos0

# Not from the inventory, which is as old as the play: a node may have been revoked since.
- name: Write the peers of the agent's list
  command:
    cmd: "{{ mesh_members }} peers"
    stdin: "{{ cluster_os_mesh_list | default('') }}"
  register: mesh_listed_peers
  check_mode: false
  changed_when: mesh_listed_peers.stdout | length > 0
  when: mesh_is_listed
  notify: Reload cos0

- name: Install cos0-mesh
  copy:
    src: cos0-mesh
    dest: /usr/local/sbin/cos0-mesh
    owner: root
    group: root
    mode: '0755'
  notify: Reload cos0

- name: Install the unit
  copy:
    src: cos0.service
    dest: /etc/systemd/system/cos0.service
    owner: root
    group: root
    mode: '0644'
  register: mesh_unit

- import_tasks: ../lib/enable.yml
  vars: {enable_units: [cos0.service]}

# A unit that it has never seen systemd reads by itself. One whose interface somebody has deleted,
# taken down or left without addresses is still active for it.
- name: Bring cos0 up
  systemd:
    name: cos0.service
    state: "{{ 'restarted' if mesh_is_broken else 'started' }}"
    daemon_reload: "{{ mesh_unit is changed and not mesh_is_new }}"
  register: mesh_service

# Somebody may have changed the tunnels and not the file.
- name: Compare the tunnels with the file
  command: /usr/local/sbin/cos0-mesh differences
  register: mesh_differences
  check_mode: false
  changed_when: mesh_differences.stdout | length > 0
  failed_when: false
  when: mesh_peers is not changed and mesh_listed_peers is not changed
  notify: Reload cos0
