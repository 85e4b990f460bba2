# The packages and the history in /var/lib/cluster-os-monitoring stay.
- name: Stop monitoring
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Stop the units
      command: # noqa command-instead-of-module
        cmd: systemctl stop 'cluster-os-monitoring-*.service'
        removes: /etc/cluster-os-monitoring

    - name: Remove the units and the settings
      file: {path: "{{ item }}", state: absent}
      loop:
        - /etc/systemd/system/cluster-os-monitoring-alertmanager.service
        - /etc/systemd/system/cluster-os-monitoring-exporter.service
        - /etc/systemd/system/cluster-os-monitoring-prometheus.service
        - /etc/cluster-os-monitoring
        - /run/cluster-os-monitoring

    - name: Reload systemd
      systemd: {daemon_reload: true}
