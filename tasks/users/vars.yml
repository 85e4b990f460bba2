# cluster_os_users comes from the agent. The configuration's vars may set:
#
#   users_start_sshd   start the machine's own sshd when a user has SSH keys or an invitation (default: true)
#   users_ssh_between_nodes   users log in from node to node without a key or password (default: true)
users_all: "{{ cluster_os_users | default([]) }}"
# One file for each account that this role has created.
users_folder: /var/lib/cluster-os-users
users_keys_folder: /etc/ssh/cluster-os-keys
users_by_hand: "{{ cluster_os_node_id is undefined }}"
users_are_shared: "{{ 'shared' in cluster_os_roles | default([]) and shared_homes | default(true) | bool }}"
