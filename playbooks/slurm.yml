# SLURM with munge and Open MPI: docs/cluster/jobs.md. Every host is a worker. In a cluster the agent
# starts slurmctld on the role's leader; by hand it runs on the first host of the group
# slurm_controller. Variables: tasks/slurm/vars.yml.
- name: SLURM
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - ../tasks/kubernetes/share.yml
    - ../tasks/slurm/vars.yml
  tasks:
    - import_tasks: ../tasks/slurm/install.yml
    - import_tasks: ../tasks/slurm/configure.yml
    - import_tasks: ../tasks/slurm/ssh-access.yml
    - import_tasks: ../tasks/slurm/start.yml
  handlers:
    - import_tasks: ../tasks/slurm/handlers.yml
