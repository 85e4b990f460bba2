- name: Compare the users with the local accounts
  command:
    argv: [sh, -c, "{{ lookup('file', 'survey.sh') }}", survey, "{{ users_folder }}"]
    stdin: |
      {% for user in users_all %}
      {{ user.name }} {{ user.uid }}{% for group in user.groups %} {{ group.name }}:{{ group.gid }}{% endfor %}

      {% endfor %}
  register: users_found
  check_mode: false
  changed_when: false

- name: Create the folders
  file: {path: "{{ item }}", state: directory, owner: root, group: root, mode: '0755'}
  loop: ["{{ users_folder }}", "{{ users_keys_folder }}"]

- name: Remove accounts, and keep their files
  user: {name: "{{ item }}", state: absent, force: true, remove: false}
  loop: "{{ users_removed }}"

- name: Forget the removed accounts
  file: {path: "{{ item.0 }}/{{ item.1 }}", state: absent}
  loop: "{{ [users_keys_folder, users_folder] | product(users_removed) | list }}"

# Before the account exists, so that an interrupted run does not take it for a local one.
- name: Record the managed accounts
  copy: {dest: "{{ users_folder }}/{{ item.name }}", content: '', mode: '0644'}
  loop: "{{ users_wanted }}"
  loop_control: {label: "{{ item.name }}"}

- name: Create each user's own group
  group: {name: "{{ item.name }}", gid: "{{ item.uid }}"}
  loop: "{{ users_wanted }}"
  loop_control: {label: "{{ item.name }}"}

- name: Create the shared groups
  group: {name: "{{ item.1 }}", gid: "{{ item.2 }}"}
  loop: "{{ users_new_groups }}"
  loop_control: {label: "{{ item.1 }}"}
  when: item.1 not in users_all | map(attribute='name')

- name: Create the accounts
  user:
    name: "{{ item.name }}"
    uid: "{{ item.uid }}"
    group: "{{ item.name }}"
    groups: "{{ item.groups | map(attribute='name') | list }}"
    comment: "{{ item.comment }}"
    shell: "{{ item.shell }}"
    umask: '077'
  loop: "{{ users_wanted }}"
  loop_control: {label: "{{ item.name }}"}

# By standard input, as other users can read a program's arguments.
- name: Set the passwords
  shell: # noqa risky-shell-pipe
    cmd: |
      while IFS=: read -r name hash; do
        test -n "$name" && test "$(getent shadow "$name" | cut -d: -f2)" != "$hash" || continue
        printf '%s:%s\n' "$name" "$hash" | chpasswd --encrypted && echo "$name" || exit
      done
    stdin: |
      {% for user in users_wanted %}
      {{ user.name }}:{{ user.password or '*' }}
      {% endfor %}
  register: users_passwords
  changed_when: users_passwords.stdout != ''
  when: users_wanted | length > 0

# Not in the homes: users keep their own authorized_keys, and root writes nothing where they can.
- name: Write the SSH keys
  copy:
    dest: "{{ users_keys_folder }}/{{ item.name }}"
    content: "{{ item.ssh_keys | join('\n') }}\n"
    mode: '0644'
  loop: "{{ users_wanted }}"
  loop_control: {label: "{{ item.name }}"}

- name: Configure sshd to read the keys
  copy:
    dest: /etc/ssh/sshd_config.d/cluster-os-users.conf
    content: |
      # Written by the role users of Cluster-OS.
      {% if users_with_keys %}
      Match User {{ users_with_keys | map(attribute='name') | join(',') }}
        AuthorizedKeysFile .ssh/authorized_keys {{ users_keys_folder }}/%u
      {% endif %}
    mode: '0644'
  notify: Reload sshd

- name: Run sshd
  systemd: {name: ssh.service, state: started, enabled: true}
  when: users_with_keys | length > 0 and users_start_sshd | default(true) | bool

- name: Apply the changes before a clash is reported
  meta: flush_handlers

- name: Report clashes with local accounts
  fail:
    msg: >-
      {% for clash in users_clashes %}{{ clash.1 }} was not created: {{ clash.2 }}; {% endfor
      %}rename or remove one of the two
  when: users_clashes | length > 0
