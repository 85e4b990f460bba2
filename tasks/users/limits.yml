# logind puts all logins of a user into one slice. Jobs, pods and the coordinator's connections are outside it.
- name: Limit the users' logins
  vars:
    users_memory: "{{ role_settings.users_login_memory | default('50%' if role_settings.user_limits else 'unlimited') }}"
    users_processes: "{{ role_settings.users_login_processes | default(4096 if role_settings.user_limits else 'unlimited') }}"
    users_slice_settings: >-
      {{ ['MemoryMax=' ~ users_memory, 'MemorySwapMax=' ~ users_memory, 'TasksMax=' ~ users_processes]
         | reject('search', 'unlimited') | join(' ') }}
  block:
    # One task for all users. It prints the slices whose limits it has changed.
    - name: Write the limits of logins
      shell: | # noqa risky-shell-pipe
        set -e
        cd /etc/systemd/system
        settings='{{ users_slice_settings }}'
        uids='{{ users_all | rejectattr('name', 'in', users_found.clashes) | map(attribute='uid') | map('int') | join(' ') }}'
        motd=/etc/motd.d/cluster-os-limits
        # The kernel's refusals name no limit.
        notice='Limits of a user outside jobs on this node: memory {{ users_memory }}, processes and threads {{ users_processes }}.'
        test -n "$settings" || uids=
        if test -z "$uids"; then rm -f $motd
        elif ! grep -qsxF "$notice" $motd; then echo "$notice" | install -D -m 644 /dev/stdin $motd; fi
        changed=
        for file in user-*.slice.d/40-cluster-os.conf; do
          slice=${file%%.*}
          case " $uids * " in *" ${slice#user-} "*) continue ;; esac
          rm "$file"
          rmdir --ignore-fail-on-non-empty "${file%/*}"
          changed="$changed $slice.slice"
        done
        header="# Written by the role users of Cluster-OS: $settings"
        for uid in $uids; do
          file=user-$uid.slice.d/40-cluster-os.conf
          if test -f "$file" && read -r first <"$file" && test "$first" = "$header"; then continue; fi
          printf '%s\n' "$header" '[Slice]' $settings | install -D -m 644 /dev/stdin "$file"
          changed="$changed user-$uid.slice"
        done
        test -n "$changed" || exit 0
        echo "$changed"
        # systemd reads the file of any other slice at its user's next login.
        test -z "$(systemctl list-units --all --no-legend $changed)" || systemctl daemon-reload
      register: users_slices
      changed_when: users_slices.stdout != ''
