# The settings are declared in meta/argument_specs.yml. cluster_os_users comes from the agent.
users_all: "{{ cluster_os_users | default([]) }}"
# One file for each account that this role has created.
users_folder: /var/lib/cluster-os-users
users_keys_folder: /etc/ssh/cluster-os-keys
users_by_hand: "{{ cluster_os_node_id is undefined }}"
users_are_shared: "{{ 'shared' in cluster_os_roles | default([]) and role_settings.shared_homes }}"
