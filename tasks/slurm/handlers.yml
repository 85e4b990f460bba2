# Each touches a daemon only if it runs: tasks/slurm/start.yml starts them.
- name: Reload systemd
  systemd: {daemon_reload: true}

- name: Restart munge
  command: systemctl try-restart munge.service # noqa command-instead-of-module

- name: Restart chrony
  command: systemctl try-restart chrony.service # noqa command-instead-of-module

- name: Reconfigure SLURM
  shell: "! systemctl -q is-active slurmctld.service || scontrol reconfigure"
  when: slurm_is_controller

# Running jobs go on.
- name: Restart slurmd
  command: systemctl try-restart --no-block slurmd.service # noqa command-instead-of-module
