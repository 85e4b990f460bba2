# Lists those of `packages_wanted` that are not installed, in `packages_missing.stdout_lines`.
# None counts as missing where the shell condition `packages_unless` holds.
- name: Find the packages that are missing
  shell: |
    if { {{ packages_unless | default('false') }}; } >/dev/null; then exit 0; fi
    set -- {{ packages_wanted | map('quote') | join(' ') }}
    known=$(dpkg-query -W -f '${Status} ${Package},' -- "$@" 2>/dev/null)
    for name; do
      case $known in *"ok installed $name,"*) ;; *) echo "$name" ;; esac
    done
  register: packages_missing
  check_mode: false
  changed_when: false
