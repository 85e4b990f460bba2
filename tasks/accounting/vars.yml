# The settings are declared in meta/argument_specs.yml.
accounting_program: "{{ playbook_dir }}/cluster-os-accounting"
accounting_folder: /var/lib/cluster-os-accounting

# A cluster that switches the role on later has users whose jobs expect no time limit.
accounting_is_initial: "{{ 'accounting' in cluster_os_initial_roles | default([]) }}"

# Other nodes do not read the users, so a new user starts no play there. With limits by name all do,
# as any node may become SLURM's controller and then needs the users' default times.
accounting_has_users: >-
  {{ cluster_os_is_leader or 'slurm_controller' in group_names
     or accounting_user_limits is defined or accounting_group_limits is defined }}
accounting_users: "{{ cluster_os_users if accounting_has_users else [] }}"

accounting_settings:
  users: "{{ dict(accounting_users | map(attribute='name') | zip(accounting_users | map(attribute='groups') | map('map', attribute='name') | map('list'))) }}"
  # Minutes, unless they are set.
  accounting_default_time: "{{ 24 * 60 if accounting_is_initial else 'unlimited' }}"
  accounting_max_time: "{{ 7 * 24 * 60 if accounting_is_initial else 'unlimited' }}"

# What controller/plan.py makes of the settings.
accounting_plan: "{{ accounting_planned.stdout | from_json }}"
