- hosts: all
  vars:
    ntp_daemon: chrony
    ntp_package: chrony
    ntp_config_file: /etc/chrony/chrony.conf
    ntp_driftfile: /var/lib/chrony/chrony.drift
    ntp_manage_config: true
    ntp_timezone: Europe/Zurich
  pre_tasks:
    - name: A folder for the unit's drop-in
      file: {path: /etc/systemd/system/chrony.service.d, state: directory, mode: '0755'}
    - name: chronyd may not set the clock of a container
      copy:
        dest: /etc/systemd/system/chrony.service.d/lab.conf
        mode: '0644'
        content: |
          [Unit]
          ConditionCapability=
          [Service]
          ExecStart=
          ExecStart=!/usr/sbin/chronyd -x $DAEMON_OPTS
  roles:
    - geerlingguy.ntp
