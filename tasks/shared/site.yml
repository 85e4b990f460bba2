# /shared on every node, with the users' homes: docs/operate/storage.md. It needs the variables that a
# cluster's agents provide. Settings: vars.yml.
- name: Shared folder
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - import_tasks: main.yml
  handlers:
    # As ../lib/reload.yml, which a copy of this role cannot import. slurmd counts only while it
    # runs: on a new node, the role slurm reloads before it starts.
    - name: Reload systemd
      shell: | # noqa command-instead-of-module
        outdated=$(systemctl show --all -P NeedDaemonReload '{{ shared_unit }}*' 'glusterd*' &&
          systemctl show -P NeedDaemonReload 'slurmd*') || outdated=yes
        case $outdated in *yes*) systemctl daemon-reload ;; esac

    - name: Load the firewall table
      shell: | # noqa command-instead-of-module
        SYSTEMD_OFFLINE=1 systemctl enable {{ shared_unit }}-guard.service && systemctl restart {{ shared_unit }}-guard.service
      when: not shared_is_nfs and not ansible_check_mode
