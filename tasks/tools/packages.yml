# Installs the packages in `wanted`. apt runs only if one is missing.
- name: Find the packages that are missing
  shell: | # noqa risky-shell-pipe
    for name in {{ wanted | map('quote') | join(' ') }}; do
      dpkg-query -W -f '${Status}' "$name" 2>/dev/null | grep -q 'ok installed' || echo "$name"
    done
  register: tools_missing
  check_mode: false
  changed_when: false

- name: Install the packages
  apt:
    name: "{{ tools_missing.stdout_lines }}"
    install_recommends: false
    update_cache: true
    lock_timeout: 900
  when: tools_missing.stdout != ''
