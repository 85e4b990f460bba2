# The controller runs certbot by itself, so the package's timer stays off where this role installs it.
- import_tasks: ../lib/missing-packages.yml
  vars: {packages_wanted: [certbot]}

- name: Keep certbot's timer from starting
  systemd: {name: certbot.timer, masked: true}
  when: packages_missing.stdout != ''

- import_tasks: ../lib/packages.yml
  vars: {packages_wanted: "{{ jupyterhub_acme_packages }}"}
