# Installs `packages_wanted`. apt runs only if one is missing, so a complete node needs no archive.
# It removes nothing. `setup` and the images take the roles' packages from service-packages.json.
# `packages_masked` names, by package, a unit that must not start when that package is installed.
- import_tasks: missing-packages.yml

- name: Keep the packages' own services from starting
  systemd: {name: "{{ packages_masked[item] }}.service", masked: true}
  loop: "{{ packages_masked | default({}) | list }}"
  when: item in packages_missing.stdout_lines

- name: Install the packages
  apt:
    name: "{{ packages_missing.stdout_lines }}"
    update_cache: true
    install_recommends: false
    fail_on_autoremove: true
    lock_timeout: 900
  when: packages_missing.stdout != ''
