# The settings are declared in meta/argument_specs.yml.
system_host: "{{ system_probe.stdout | from_json }}"
system_keeps_time: "{{ role_settings.system_chrony | default(role_settings.slurm_chrony) | bool }}"
system_missing: "{{ system_host.missing.split() | reject('equalto', '' if system_keeps_time else 'chrony') | list }}"
system_apt_timers: [apt-daily.timer, apt-daily-upgrade.timer]

# By their name in files/.
system_files:
  journald.conf: /etc/systemd/journald.conf.d/cluster-os.conf
  logind.conf: /etc/systemd/logind.conf.d/cluster-os.conf
  sleep.conf: /etc/systemd/sleep.conf.d/cluster-os.conf
  watchdog.conf: /etc/systemd/system.conf.d/cluster-os.conf
  needrestart.conf: /etc/needrestart/conf.d/cluster-os-system.conf
  kernel-trial.service: /etc/systemd/system/cluster-os-kernel-trial.service
  kernel-trial.timer: /etc/systemd/system/cluster-os-kernel-trial.timer

# The mesh, the pods and the Services are all in 10.0.0.0/8.
system_direct: "{{ ['localhost', '127.0.0.1', '::1', '.internal', '.local', '.svc', '10.0.0.0/8'] + role_settings.system_no_proxy }}"
system_network_files:
  - {src: proxy.sh, dest: /etc/profile.d/cluster-os-proxy.sh}
  - {src: apt.conf, dest: /etc/apt/apt.conf.d/90cluster-os-proxy}
  - {src: resolved.conf, dest: /etc/systemd/resolved.conf.d/cluster-os.conf}
  - {src: authorities.sh, dest: /etc/profile.d/cluster-os-authorities.sh}
  # One damaged certificate would make OpenSSL refuse the node's whole list.
  - src: authorities.crt
    dest: /usr/local/share/ca-certificates/cluster-os-site.crt
    validate: sh -c 'openssl crl2pkcs7 -nocrl -certfile "$0" >/dev/null 2>&1 || ! echo OpenSSL refuses system_authorities' %s
  # Last, as the controller looks for updates when it changes.
  - {src: proxy.env, dest: /etc/cluster-os-proxy.env}
system_network_wanted: >-
  {{ (['proxy.env', 'proxy.sh', 'apt.conf'] if role_settings.system_proxy else [])
     + (['resolved.conf'] if role_settings.system_dns_servers else [])
     + (['authorities.sh', 'authorities.crt'] if role_settings.system_authorities else []) }}
system_network_load: |
  set -e
  test ! -x /usr/sbin/update-ca-certificates || /usr/sbin/update-ca-certificates --fresh
  ! systemctl -q is-active systemd-resolved.service || systemctl restart systemd-resolved.service
