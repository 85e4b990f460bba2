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
      # The role's default is the controller's state folder, which it then gives to root.
      SlurmdSpoolDir: /var/lib/slurm/slurmd
      SelectType: select/cons_tres
      ReturnToService: 2
    slurm_cgroup_config:
      CgroupPlugin: disabled
    slurm_nodes:
      - {name: localhost, CPUs: 1}
    slurm_partitions:
      - {name: debug, Default: 'YES', Nodes: localhost}
  pre_tasks:
    # Debian starts the daemons at installation. Without slurm.conf they would ask DNS for a controller.
    - name: Create the drop-in folders
      file: {path: "/etc/systemd/system/{{ item }}.service.d", state: directory, mode: "0755"}
      loop: &daemons [slurmctld, slurmd]
    - name: Let the daemons wait for their configuration
      copy:
        dest: /etc/systemd/system/{{ item }}.service.d/configured.conf
        content: "[Unit]\nConditionPathExists=/etc/slurm/slurm.conf\n"
        mode: "0644"
      loop: *daemons
  post_tasks:
    - name: Run a job
      command: srun --immediate=60 true
      changed_when: false
  roles:
    - galaxyproject.slurm
