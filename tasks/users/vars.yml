# cluster_os_users comes from the agent. The configuration's vars may set:
#
#   users_start_sshd   start the machine's own sshd when a user has SSH keys (default: true)
users_all: "{{ cluster_os_users | default([]) }}"
# One empty file for each account that this role has created.
users_folder: /var/lib/cluster-os-users
users_keys_folder: /etc/ssh/cluster-os-keys

users_clashes: "{{ users_found.stdout_lines | select('match', 'clash ') | map('split', ' ', 2) | list }}"
users_wanted: "{{ users_all | rejectattr('name', 'in', users_clashes | map(attribute=1) | list) | list }}"
users_managed: "{{ users_found.stdout_lines | select('match', 'managed ') | map('split', ' ') | map('last') | list }}"
users_removed: "{{ users_managed | difference(users_all | map(attribute='name') | list) }}"
users_new_groups: "{{ users_found.stdout_lines | select('match', 'group ') | map('split', ' ') | list }}"
users_with_keys: "{{ users_wanted | selectattr('ssh_keys') | list }}"
