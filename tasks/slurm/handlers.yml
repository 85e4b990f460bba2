# Each touches a daemon only if it runs: tasks/slurm/start.yml starts them.
- import_tasks: ../lib/reload.yml
  vars: {reload_units: [munge.service, slurmd.service, slurmctld.service]}

- name: Restart munge
  command: systemctl try-restart munge.service # noqa command-instead-of-module

- name: Restart chrony
  command: systemctl try-restart chrony.service # noqa command-instead-of-module

- name: Reload logind
  shell: systemctl kill --signal HUP --kill-who main systemd-logind.service 2>/dev/null || true # noqa command-instead-of-module

- name: Apply the rules for devices
  shell: udevadm control --reload && udevadm trigger --subsystem-match=kfd --subsystem-match=drm || true

- name: Restart with the library
  command: systemctl try-restart slurmctld.service # noqa command-instead-of-module

- name: Reconfigure SLURM
  command: /usr/local/sbin/cluster-os-slurm reconfigure
  when: slurm_is_controller

# Running jobs go on.
- name: Restart slurmd
  command: systemctl try-restart --no-block slurmd.service # noqa command-instead-of-module
