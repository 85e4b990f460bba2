- import_tasks: ../lib/enable.yml
  vars: {enable_units: [munge.service, slurmd.service]}

- name: Apply the changes to running daemons
  meta: flush_handlers

- name: Run munge
  systemd: {name: munge.service, state: started}

- name: Run chrony
  systemd: {name: chrony.service, state: started, enabled: true}
  when: "'chrony' in slurm_packages and not slurm_host.container"

- name: Run slurmctld on the controller alone
  systemd:
    name: slurmctld.service
    state: "{{ 'started' if slurm_is_controller else 'stopped' }}"
    enabled: "{{ slurm_is_controller }}"
  when: not slurm_is_cluster

# The agent starts it. Not by the systemd module, which would have its starts watched as drift.
- name: Keep slurmctld from starting at boot
  file: {path: /etc/systemd/system/multi-user.target.wants/slurmctld.service, state: absent}
  when: slurm_is_cluster

# In a cluster controller/members.py does this, once slurmctld runs.
- name: Run slurmd, registered as this node is now
  command: /usr/local/sbin/cluster-os-slurm node-sync
  register: slurm_registered
  changed_when: slurm_registered.stdout != ''
  when: not slurm_is_cluster
