# The settings are declared in meta/argument_specs.yml.
accounting_program: "{{ playbook_dir }}/cluster-os-accounting"
accounting_folder: /var/lib/cluster-os-accounting

# A cluster that switches the role on later has users whose jobs expect no time limit.
accounting_is_initial: "{{ 'accounting' in cluster_os_initial_roles | default([]) }}"

# Minutes, unless they are set.
accounting_default_times:
  accounting_default_time: "{{ 24 * 60 if accounting_is_initial else 'unlimited' }}"
  accounting_max_time: "{{ 7 * 24 * 60 if accounting_is_initial else 'unlimited' }}"
accounting_settings: "{{ accounting_default_times | combine(role_settings) }}"

# For SLURM's settings on this node. A preview of switching the role on has no address.
accounting_connection:
  address: "{{ cluster_os_address | default('') }}"
  gather: "{{ accounting_gather.stdout }}"

# What controller/plan.py makes of the settings, without the users.
accounting_plan: "{{ accounting_planned.stdout | from_json }}"
