# The handler for changed unit files. `reload_units` are names or patterns. systemd reads the files of
# a unit that it has not loaded by itself.
- name: Reload systemd
  shell: | # noqa command-instead-of-module
    outdated=$(systemctl show --all -P NeedDaemonReload {{ reload_units | map('quote') | join(' ') }}) || outdated=yes
    case $outdated in *yes*) systemctl daemon-reload ;; esac
  changed_when: true
