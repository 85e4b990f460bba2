# The secret key of a host's tunnels, which never leaves it. With an agent it is the one that follows
# from the node's identity and that its record names, whatever key was there before; without one it
# is made once. Only public halves are compared. wg gets keys through pipes, because Ubuntu's
# AppArmor profile lets it open files in /etc/wireguard only.
- name: Create the key folder
  file:
    path: "{{ mesh_folder }}"
    state: directory
    owner: root
    group: root
    mode: '0700'

# A member's record says it already where the inventory is that of the cluster.
- name: Compare the key with the node identity
  shell: | # noqa risky-shell-pipe
    own={{ cluster_os_wireguard_key | default('') | quote }}
    test -n "$own" || own=$(cluster-os id 2>/dev/null | sed -n 's/^wireguard *//p')
    test -z "$own" || test "$own" = "$(cat {{ mesh_folder }}/cos0.key | wg pubkey)" || echo "$own"
  check_mode: false
  changed_when: false
  register: mesh_lacking

- name: Remove a key of another identity
  file:
    path: "{{ mesh_folder }}/cos0.key"
    state: absent
  when: mesh_lacking.stdout | length > 0

# A running agent has laid it ready, which saves the start of a program.
- name: Create the private key
  shell: | # noqa risky-shell-pipe
    set -e
    umask 077
    own={{ mesh_lacking.stdout | quote }}
    ready={{ mesh_ready_key | quote }}
    if test -z "$own"; then key=$(wg genkey); echo "$key"
    elif test -e "$ready" && test "$own" = "$(cat "$ready" | wg pubkey)"; then cat "$ready"
    else cluster-os key wireguard
    fi > {{ mesh_folder }}/cos0.key.new
    mv {{ mesh_folder }}/cos0.key.new {{ mesh_folder }}/cos0.key
    echo made
  args:
    creates: "{{ mesh_folder }}/cos0.key"
  register: mesh_key
  notify: Reload cos0
