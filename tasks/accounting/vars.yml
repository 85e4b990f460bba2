# The settings are declared in meta/argument_specs.yml.
accounting_program: "{{ playbook_dir }}/cluster-os-accounting"
accounting_folder: /var/lib/cluster-os-accounting

# For SLURM's settings on this node. A preview of switching the role on has no address.
accounting_connection:
  address: "{{ cluster_os_address | default('') }}"
  gather: "{{ accounting_gather.stdout }}"

# What controller/plan.py makes of the settings, without the users.
accounting_plan: "{{ accounting_planned.stdout | from_json }}"
