# The settings are declared in meta/argument_specs.yml. The live inventory adds:
#
#   cluster_os_peers, cluster_os_node   of `-i cluster`: all members as their records tell them
#   cluster_os_wireguard_key   of the same: the public half of the key that the host has to have
#   cluster_os_service_addresses   of the same: by member, the addresses of the roles that it leads
#   cluster_os_mesh_list   of a preview: the list of members under the new configuration
#
# A play that looks up the peers or the service addresses is due again whenever they change. So they
# are read only for a host whose agent keeps no list: one with `mesh: no`.
mesh_is_member: "{{ cluster_os_node is defined }}"
mesh_is_listed: "{{ mesh_is_member and 'members: listed' in mesh_found }}"
mesh_members: >-
  /usr/lib/cluster-os/mesh-members --port {{ mesh_port }}
  {{ '--stdin' if cluster_os_mesh_list is defined else '--check' if ansible_check_mode else '--diff' }}
mesh_services: "{{ cluster_os_service_addresses | default({}) }}"
mesh_folder: /etc/cluster-os/wireguard
mesh_ready_key: /run/cluster-os/wireguard.key
mesh_cluster: "{{ cluster_id | default('cluster-os') }}"
mesh_cluster_hash: "{{ mesh_cluster | string | hash('sha256') }}"
mesh_host_hash: "{{ (mesh_cluster ~ '/' ~ inventory_hostname) | hash('sha256') }}"

# 100 to 227: never k3s's 10.42 and 10.43, and clear of what other tools take by default.
mesh_network: "{{ cos0_network | default((mesh_cluster_hash[:8] | int(base=16)) % 128 + 100) }}"
mesh_host: "{{ cos0_host | default((mesh_host_hash[:8] | int(base=16)) % 65534 + 1) }}"
mesh_ipv4: "10.{{ mesh_network }}.{{ mesh_host | int // 256 }}.{{ mesh_host | int % 256 }}"

# fd, 40 bits and a subnet of 16 from the cluster, 64 bits from the host.
mesh_ipv6_digits: "fd{{ mesh_cluster_hash[8:22] }}{{ mesh_host_hash[8:24] }}"
mesh_ipv6_groups: "{{ mesh_ipv6_digits | regex_findall('....') | join(':') }}"
mesh_ipv6: "{{ cos0_ipv6 | default(mesh_ipv6_groups | regex_replace(':0{1,3}', ':')) }}"

mesh_endpoint: "{{ cos0_endpoint | default(ansible_host | default(inventory_hostname)) }}"
mesh_port: "{{ cos0_port | default(51820) }}"

# Whatever reaches a file of WireGuard or of systemd matches one of these from end to end: `\Z`,
# because `$` also matches before a last newline.
mesh_key_pattern: '[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=\Z'
mesh_checks:
  - name: inventory_hostname
    value: "{{ inventory_hostname }}"
    pattern: '[A-Za-z0-9][A-Za-z0-9._-]{0,252}\Z'
    origin: it is the host's name in the inventory
  - name: cluster_id
    value: "{{ mesh_cluster }}"
    pattern: '[A-Za-z0-9][A-Za-z0-9.:_-]{0,127}\Z'
    origin: it comes from the inventory
  - name: cos0_network
    value: "{{ mesh_network }}"
    pattern: '(?!4[23]\Z)(0|[1-9][0-9]{0,2})\Z'
    most: 255
    origin: it comes from the inventory and is a number from 0 to 255, neither 42 nor 43
  - name: cos0_host
    value: "{{ mesh_host }}"
    pattern: '[1-9][0-9]{0,4}\Z'
    most: 65534
    origin: it comes from the inventory and is a number from 1 to 65534
  - name: cos0_ipv6
    value: "{{ mesh_ipv6 }}"
    pattern: 'fd[0-9a-f]{2}(:[0-9a-f]{0,4}){2,7}\Z'
    origin: it comes from the inventory and is an address such as fd12:3456::1
  - name: "{{ 'ansible_host' if cos0_endpoint is undefined else 'cos0_endpoint' }}"
    value: "{{ mesh_endpoint }}"
    pattern: '([A-Za-z0-9][A-Za-z0-9.-]{0,252}|[0-9a-fA-F:]{2,39})\Z'
    origin: it comes from the inventory and is an address or a host name
  - name: cos0_port
    value: "{{ mesh_port }}"
    pattern: '[1-9][0-9]{0,4}\Z'
    most: 65535
    origin: it comes from the inventory and is a number from 1 to 65535

# What the probe found. Without a key made in this run or before there is no public half.
mesh_public_key: "{{ (mesh_found | select('match', 'key: ') | list | first | default(''))[5:] }}"
mesh_overlaps: "{{ mesh_found | select('match', 'route: ') | list }}"
mesh_is_new: "{{ 'unit: new' in mesh_found }}"
mesh_is_broken: "{{ 'unit: broken' in mesh_found }}"
mesh_found: "{{ mesh_probe.stdout_lines }}"

# How the others know this host. A host that cannot be asked in this run keeps the lines that its
# peers have, hence the pattern by which they find them again.
mesh_stanza: |-
  # {{ inventory_hostname }}
  [Peer]
  PublicKey = {{ mesh_public_key }}
  Endpoint = {{ ('[' ~ mesh_endpoint ~ ']') if ':' in mesh_endpoint else mesh_endpoint }}:{{ mesh_port }}
  AllowedIPs = {{ mesh_ipv4 }}/32, {{ mesh_ipv6 }}/128
  PersistentKeepalive = 25
mesh_stanza_pattern: "{{ mesh_stanza_lines | join('\\n') }}"
mesh_stanza_lines:
  - '# [A-Za-z0-9._-]+'
  - '\[Peer\]'
  - 'PublicKey = [A-Za-z0-9+/]{43}='
  - 'Endpoint = [0-9A-Za-z.:\[\]-]+'
  - 'AllowedIPs = [0-9a-f.:/, ]+'
  - 'PersistentKeepalive = 25'
mesh_stanzas: "{{ mesh_fresh + (mesh_probe.stdout | regex_findall(mesh_stanza_pattern)) }}"
mesh_fresh: "{{ groups['all'] | map('extract', hostvars, 'mesh_peer') | select('defined') | list }}"
mesh_claims: >-
  {{ groups['all'] | map('extract', hostvars, 'mesh_claim') | select('defined') | list }}
