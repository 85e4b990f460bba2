# SLURM with munge and Open MPI: docs/operate/slurm.md. Every host is a worker. In a cluster the agent
# starts slurmctld on the role's leader; by hand it runs on the first host of the group
# slurm_controller. Variables: vars.yml.
- name: SLURM
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - ../lib/node-share.yml
    - vars.yml
  tasks:
    - import_tasks: install.yml
    - import_tasks: sleep.yml
    - import_tasks: configure.yml
    # It holds slurmctld's replies until the standbys have the change.
    - import_tasks: ../lib/native.yml
      vars: {native_folder: /usr/local/lib/cluster-os-slurm, native_files: [commit.h, queue.c, records.c, save.c, sockets.c]}
      when: slurm_is_cluster
    - import_tasks: machine.yml
    - import_tasks: ssh-access.yml
    - import_tasks: start.yml
  handlers:
    - import_tasks: handlers.yml
