- hosts: all
  vars:
    slurm_roles: [controller, exec]
    slurm_create_dirs: true
    slurm_rotate_logs: true
    # Any file will do as the key of a throw-away node, and both nodes get the same.
    slurm_munge_key: "{{ playbook_dir }}/play.yml"
    slurm_config:
      SlurmctldHost: localhost
      # Defaults of the role that do not suit Debian 13.
      CryptoType: null
      SlurmctldPidFile: /run/slurmctld/slurmctld.pid
      SelectType: select/cons_tres
      ReturnToService: 2
    slurm_cgroup_config:
      CgroupPlugin: disabled
    slurm_nodes:
      - {name: localhost, CPUs: 1}
    slurm_partitions:
      - {name: debug, Default: 'YES', Nodes: localhost}
  roles:
    - galaxyproject.slurm
