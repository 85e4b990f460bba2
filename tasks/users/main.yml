- name: Compare the users with the local accounts
  command:
    argv: [python3, -Ic, "{{ lookup('file', 'survey.py') }}", "{{ users_folder }}", "{{ users_keys_folder }}"]
    stdin: "{{ users_all | to_json }}"
  register: users_survey
  check_mode: false
  changed_when: false

- name: Read the differences
  set_fact:
    users_found: "{{ users_survey.stdout | from_json }}"

- name: Create the folders
  file: {path: "{{ item }}", state: directory, owner: root, group: root, mode: '0755'}
  loop: ["{{ users_folder }}", "{{ users_keys_folder }}", /etc/ssh/cluster-os-own-keys, /var/lib/cluster-os-logins]

- name: Remove accounts, and keep their files
  user: {name: "{{ item }}", state: absent, force: true, remove: false}
  loop: "{{ users_found.removed }}"

- name: Forget the removed accounts
  file: {path: "{{ item.0 }}/{{ item.1 }}", state: absent}
  loop: "{{ [users_keys_folder, users_folder] | product(users_found.removed) | list }}"

- name: Set the homes of earlier namesakes aside, and bring those of returning users back
  command:
    argv: [mv, --no-target-directory, "{{ item.0 }}", "{{ item.1 }}"]
  loop: "{{ users_found.moves }}"
  changed_when: true

# Before the account exists, so that an interrupted run does not take it for a local one.
- name: Record the managed accounts
  copy: {dest: "{{ users_folder }}/{{ item.name }}", content: "{{ item.marker }}", mode: '0644'}
  loop: "{{ users_found.differing }}"
  loop_control: {label: "{{ item.name }}"}

- name: Create each user's own group
  group: {name: "{{ item.name }}", gid: "{{ item.uid }}"}
  loop: "{{ users_found.differing }}"
  loop_control: {label: "{{ item.name }}"}

- name: Create the shared groups
  group: {name: "{{ item.key }}", gid: "{{ item.value }}"}
  loop: "{{ users_found.groups | dict2items }}"
  loop_control: {label: "{{ item.key }}"}

- name: Create the accounts
  user:
    name: "{{ item.name }}"
    uid: "{{ item.uid }}"
    group: "{{ item.name }}"
    groups: "{{ item.groups | map(attribute='name') | list }}"
    comment: "{{ item.comment }}"
    shell: "{{ item.shell }}"
    expires: "{{ item.ends if item.marker else omit }}"
    umask: '077'
    home: "{{ '/shared/home/' ~ item.name if users_are_shared and not item.home else omit }}"
    # The role shared makes a home there, once the folder is mounted. A home elsewhere may be on a mount too.
    create_home: "{{ item.home.startswith('/home/') if item.home else not users_are_shared }}"
  loop: "{{ users_found.differing }}"
  loop_control: {label: "{{ item.name }}"}

# By hand there is no controller to do it. By standard input, as other users can read a program's arguments.
- name: Set the passwords
  shell: # noqa risky-shell-pipe
    cmd: |
      while IFS=: read -r name hash; do
        test -n "$name" && test "$(getent shadow "$name" | cut -d: -f2)" != "$hash" || continue
        printf '%s:%s\n' "$name" "$hash" | chpasswd --encrypted && echo "$name" || exit
      done
    stdin: |
      {% for user in users_all if user.name not in users_found.clashes %}
      {{ user.name }}:{{ user.password or '*' }}
      {% endfor %}
  register: users_passwords
  changed_when: users_passwords.stdout != ''
  when: users_by_hand and users_all | length > 0

# Not in the homes: users keep their own authorized_keys, and root writes nothing where they can.
- name: Write the SSH keys
  copy:
    dest: "{{ users_keys_folder }}/{{ item.name }}"
    content: "{{ item.ssh_keys | join('\n') }}\n"
    mode: '0644'
  loop: "{{ users_found.differing }}"
  loop_control: {label: "{{ item.name }}"}

- name: Configure sshd to read the keys, and to admit users from other nodes
  copy:
    dest: /etc/ssh/sshd_config.d/cluster-os-users.conf
    content: |
      # Written by the role users of Cluster-OS.
      {% if users_found.ssh or users_found.may_set_key %}
      Match User {{ (users_found.ssh + users_found.may_set_key) | unique | join(',') }}
        AuthorizedKeysFile .ssh/authorized_keys {{ users_keys_folder }}/%u /etc/ssh/cluster-os-own-keys/%u
      {% endif %}
      {% set names = users_all | map(attribute='name') | reject('in', users_found.clashes) | list %}
      {% if names and not users_by_hand and role_settings.users_ssh_between_nodes %}
      Match User {{ names | join(',') }}
        HostbasedAuthentication yes
      {% endif %}
    mode: '0644'
  notify: Reload sshd

- name: Let a login wait for its shared home
  when: users_are_shared and users_found.has_sshd
  block:
    - name: Install the program that waits
      copy: {src: await-home, dest: /usr/local/sbin/cluster-os-await-home, mode: '0755'}

    - name: Let sshd run it
      lineinfile:
        path: /etc/pam.d/sshd
        line: session optional pam_exec.so quiet stdout /usr/local/sbin/cluster-os-await-home

- name: Run sshd
  when: users_found.ssh | length > 0 and role_settings.users_start_sshd
  block:
    - import_tasks: ../lib/enable.yml
      vars: {enable_units: [ssh.service]}

    - name: Start sshd
      systemd: {name: ssh.service, state: started}

- name: Apply the changes before a clash is reported
  meta: flush_handlers

- name: Give the controller the accounts
  copy:
    content: "{{ {'version': 1, 'users': users_all, 'clashes': users_found.clashes} | to_json }}\n"
    dest: /var/lib/cluster-os-logins/accounts.json
    mode: '0600'
  no_log: true
  when: not users_by_hand

- import_tasks: limits.yml

- name: Report clashes with local accounts
  fail:
    msg: "{{ users_found.clashes.values() | join('; ') }}"
  when: users_by_hand and users_found.clashes | length > 0
