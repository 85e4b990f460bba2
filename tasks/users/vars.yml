# The settings are declared in meta/argument_specs.yml. cluster_os_users comes from the agent.
users_by_hand: "{{ cluster_os_node_id is undefined }}"
users_settings:
  version: 1
  is_by_hand: "{{ users_by_hand }}"
  has_shared_homes: "{{ 'shared' in cluster_os_roles | default([]) and role_settings.shared_homes }}"
  start_sshd: "{{ role_settings.users_start_sshd }}"
  ssh_between_nodes: "{{ not users_by_hand and role_settings.users_ssh_between_nodes }}"
  login_memory: "{{ role_settings.users_login_memory | default('50%' if role_settings.user_limits else 'unlimited') }}"
  login_processes: "{{ role_settings.users_login_processes | default(4096 if role_settings.user_limits else 'unlimited') }}"
# For remote.py.
users_request:
  modules:
    - [cluster_os.system, "{{ lookup('file', '../lib/cluster_os/system.py') }}"]
    - [survey, "{{ lookup('file', 'controller/survey.py') }}"]
    - [changes, "{{ lookup('file', 'controller/changes.py') }}"]
    - [access, "{{ lookup('file', 'controller/access.py') }}"]
    - [batch, "{{ lookup('file', 'controller/batch.py') }}"]
    - [sync, "{{ lookup('file', 'controller/sync.py') }}"]
  users: "{{ cluster_os_users | default([]) }}"
  settings: "{{ users_settings }}"
