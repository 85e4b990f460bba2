# The settings are declared in meta/argument_specs.yml.
system_host: "{{ system_probe.stdout | from_json }}"
system_keeps_time: "{{ role_settings.system_chrony | default(role_settings.slurm_chrony) | bool }}"
system_missing: "{{ system_host.missing.split() | reject('equalto', '' if system_keeps_time else 'chrony') | list }}"
system_time_servers: "{{ cluster_os_groups.all | map(attribute='ipv4') | select('match', '[0-9.]+$') | sort | list }}"
system_apt_timers: [apt-daily.timer, apt-daily-upgrade.timer]

# By their name in files/.
system_files:
  journald.conf: /etc/systemd/journald.conf.d/cluster-os.conf
  logind.conf: /etc/systemd/logind.conf.d/cluster-os.conf
  watchdog.conf: /etc/systemd/system.conf.d/cluster-os.conf
  needrestart.conf: /etc/needrestart/conf.d/cluster-os-system.conf
  kernel-trial.service: /etc/systemd/system/cluster-os-kernel-trial.service
  kernel-trial.timer: /etc/systemd/system/cluster-os-kernel-trial.timer
