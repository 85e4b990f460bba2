# Stops SLURM on a host. The packages, the queue and the job history stay.
- name: Stop SLURM
  hosts: all
  become: true
  gather_facts: false
  tasks:
    # Or systemd may not know that its units are enabled: see ../lib/enable.yml.
    - name: Reload systemd
      systemd: {daemon_reload: true}

    - name: Find the installed units
      shell: systemctl list-unit-files --no-legend slurmd.service slurmctld.service munge.service 'cluster-os-slurm-wake.*' || true
      register: slurm_units
      check_mode: false
      changed_when: false

    - name: Stop and disable the daemons
      systemd: {name: "{{ item }}", state: stopped, enabled: false}
      loop: [slurmd.service, slurmctld.service, munge.service, cluster-os-slurm-wake.socket, cluster-os-slurm-wake.service]
      when: item in slurm_units.stdout

    - import_tasks: ssh-access.yml
      vars: {slurm_adopts_logins: false}

    - name: Remove the key, and the settings of other programs
      file: {path: "{{ item }}", state: absent}
      loop:
        - /etc/munge/munge.key
        - /etc/chrony/conf.d/cluster-os.conf
        - /etc/dask/cluster-os.yaml
        - /etc/systemd/logind.conf.d/cluster-os-slurm.conf
        - /etc/udev/rules.d/70-cluster-os-slurm.rules
