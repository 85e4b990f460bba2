# Starts `enable_units` at boot. The systemd module would reload systemd up to three times for each,
# which takes seconds. Import it before the handlers run, as systemd caches whether a unit is enabled.
- name: Start at boot
  command: # noqa command-instead-of-module
    argv: [systemctl, enable, --, "{{ item }}"]
    creates: /etc/systemd/system/*.wants/{{ item }}
  environment: {SYSTEMD_OFFLINE: '1'}
  loop: "{{ enable_units }}"
