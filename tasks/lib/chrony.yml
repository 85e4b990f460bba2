# Installs chrony. It may replace another time daemon, which is the only package that a role removes.
- name: Fetch the package lists for chrony
  apt: {update_cache: true, lock_timeout: 900}

- name: Find the other packages that chrony would remove
  shell: | # noqa risky-shell-pipe command-instead-of-module
    for name in $(apt-get -s --no-install-recommends install chrony | awk '$1 == "Remv" { print $2 }'); do
      dpkg-query -W -f '${Provides}' "$name" | grep -qw time-daemon || echo "$name"
    done
  register: chrony_removals
  check_mode: false
  changed_when: false

# With `update_cache`, a check passes on a machine that has no lists yet.
- name: Install chrony
  apt:
    name: chrony
    update_cache: true
    install_recommends: false
    fail_on_autoremove: "{{ chrony_removals.stdout != '' }}"
    lock_timeout: 900
  register: chrony_installed
