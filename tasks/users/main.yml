# In a cluster, only the controller changes the accounts: a play's list is as old as the play.
- name: Create the folders
  file: {path: "{{ item }}", state: directory, owner: root, group: root, mode: '0755'}
  loop: [/var/lib/cluster-os-users, /etc/ssh/cluster-os-keys, /etc/ssh/cluster-os-own-keys, /var/lib/cluster-os-logins]

- name: Read the cores and the memory
  shell: | # noqa risky-shell-pipe
    lscpu --all --parse=socket,core | grep -v '^#' | sort -u | wc -l
    sh -c {{ lookup('file', '../lib/memory-mb') | quote }}
  register: users_probe
  check_mode: false
  changed_when: false
  when: share_has_budget and not users_by_hand

- name: Look for sshd
  stat: {path: /etc/pam.d/sshd, get_checksum: false}
  register: users_sshd

- name: Install the programs that run before a login
  copy: {src: "{{ item }}", dest: "/usr/local/sbin/cluster-os-{{ item }}", mode: '0755'}
  loop: "{{ users_login_programs }}"

- name: Let sshd run them
  lineinfile:
    path: /etc/pam.d/sshd
    line: session optional pam_exec.so quiet stdout /usr/local/sbin/cluster-os-{{ item }}
  loop: "{{ users_login_programs }}"

# The name puts it before the scripts that start programs.
- name: Give logins UTF-8
  copy: {src: locale.sh, dest: /etc/profile.d/00-cluster-os-locale.sh, mode: '0644'}

# `ssh NODE COMMAND` reads only this file. Its own first lines end it for such a shell.
- name: Give commands over SSH UTF-8
  lineinfile:
    path: /etc/bash.bashrc
    line: "test ! -r /etc/profile.d/00-cluster-os-locale.sh || . /etc/profile.d/00-cluster-os-locale.sh"
    insertbefore: BOF

# bash warns of a wrong LC_ALL before it reads any file. PAM's variables replace those of the client.
- name: Ignore the LC_ALL that a client sends
  when: users_sshd.stat.exists
  block:
    - name: Write the rule for LC_ALL
      copy:
        content: "# Written by the role users of Cluster-OS.\nLC_ALL DEFAULT=\"\" OVERRIDE=${LC_ALL}\n"
        dest: /etc/security/cluster-os-locale.conf
        mode: '0644'

    - name: Let sshd read it
      lineinfile:
        path: /etc/pam.d/sshd
        line: session optional pam_env.so readenv=0 conffile=/etc/security/cluster-os-locale.conf

- name: Give the controller the settings
  copy: {content: "{{ users_settings | to_json }}\n", dest: /var/lib/cluster-os-logins/settings.json, mode: '0644'}
  when: not users_by_hand

- name: Compare the users with the local accounts
  command:
    argv: [python3, -Ic, "{{ lookup('file', 'remote.py') }}", predict]
    stdin: "{{ users_request | to_json }}"
  register: users_survey
  check_mode: false
  changed_when: not users_by_hand and users_survey.stdout != ''
  when: users_by_hand or ansible_check_mode

- name: Change the accounts
  when: users_by_hand and users_survey.stdout != ''
  block:
    - name: List the changes
      debug: {msg: "{{ users_survey.stdout_lines }}"}
      changed_when: true

    - name: Make the changes
      command:
        argv: [python3, -Ic, "{{ lookup('file', 'remote.py') }}", apply]
        stdin: "{{ users_request | to_json }}"
      changed_when: true

- name: Report clashes with local accounts
  fail:
    msg: "{{ users_survey.stderr }}"
  when: users_by_hand and users_survey.stderr != ''
