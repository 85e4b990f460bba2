# SLURM's accounting, fair share and limits: docs/operate/slurm.md. Every node gets slurmdbd and
# MariaDB, and the agent starts them on the role's leader. The controller creates the accounts and
# connects SLURM. Variables: vars.yml.
- name: Accounting
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - name: Check that SLURM is on
      assert:
        that: "'slurm' in cluster_os_roles | default([])"
        fail_msg: accounting needs the role slurm on the same nodes; give both the same state and group
        quiet: true

    - import_tasks: main.yml
  handlers:
    - import_tasks: ../lib/reload.yml
      vars: {reload_units: [slurmdbd.service, 'cluster-os-accounting-*']}

    - name: Restart with the library
      command: systemctl try-restart --no-block slurmdbd.service # noqa command-instead-of-module

    - name: Reload slurmdbd
      command: systemctl try-reload-or-restart --no-block slurmdbd.service # noqa command-instead-of-module
