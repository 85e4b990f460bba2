# The settings are declared in meta/argument_specs.yml. cluster_os_users comes from the agent.
users_by_hand: "{{ cluster_os_node_id is undefined }}"
share_cpus: "{{ users_probe.stdout_lines[0] }}"
share_memory_mb: "{{ users_probe.stdout_lines[1] }}"
users_settings:
  version: 1
  is_by_hand: "{{ users_by_hand }}"
  has_shared_homes: "{{ 'shared' in cluster_os_roles | default([]) and role_settings.shared_homes }}"
  start_sshd: "{{ role_settings.users_start_sshd }}"
  ssh_password_groups: "{{ role_settings.users_ssh_password_groups }}"
  ssh_between_nodes: "{{ not users_by_hand and role_settings.users_ssh_between_nodes }}"
  login_memory: "{{ role_settings.users_login_memory | default('50%' if role_settings.user_limits else 'unlimited') }}"
  login_processes: "{{ role_settings.users_login_processes | default(4096 if role_settings.user_limits else 'unlimited') }}"
  all_logins_mb: "{{ share_logins_mb | int if share_has_budget and not users_by_hand else none }}"
users_login_programs: >-
  {{ (['await-home'] if users_settings.has_shared_homes else []) + ([] if users_by_hand else ['prefer-oom'])
     if users_sshd.stat.exists else [] }}
# For remote.py.
users_request:
  modules:
    - [cluster_os.system, "{{ lookup('file', '../lib/cluster_os/system.py') }}"]
    - [cluster_os.class_changes, "{{ lookup('file', '../lib/cluster_os/class_changes.py') }}"]
    - [cluster_os.days, "{{ lookup('file', '../lib/cluster_os/days.py') }}"]
    - [controller, ""]
    - [controller.survey, "{{ lookup('file', 'controller/survey.py') }}"]
    - [controller.changes, "{{ lookup('file', 'controller/changes.py') }}"]
    - [controller.access, "{{ lookup('file', 'controller/access.py') }}"]
    - [controller.batch, "{{ lookup('file', 'controller/batch.py') }}"]
    - [controller.sync, "{{ lookup('file', 'controller/sync.py') }}"]
  users: "{{ cluster_os_users | default([]) }}"
  settings: "{{ users_settings }}"
