# What keeps one user's programs and files from harming the others.
- import_tasks: ../lib/packages.yml
  vars: {packages_wanted: [openssl], packages_unless: command -v openssl}

- name: Install what gives each account its keys for Dask and Ray
  copy: {src: "{{ item.0 }}", dest: "{{ item.1 }}", mode: "{{ item.2 }}"}
  loop:
    - [tool-keys, /usr/local/lib/cluster-os-tool-keys, '0755']
    - [tool-keys.sh, /etc/profile.d/cluster-os-tool-keys.sh, '0644']

- name: Keep each Dask's dashboard to its user
  copy: {src: "{{ item }}", dest: /etc/dask/, mode: '0644', directory_mode: '0755'}
  loop: [cluster_os_dashboard.py, dask-dashboard.yaml]

- name: Let passwd offer to end the other ways into an account
  copy: {src: passwd, dest: /usr/local/bin/passwd, mode: '0755'}

# `ssh NODE COMMAND` reads only this file.
- name: Give commands over SSH those keys
  lineinfile:
    path: /etc/bash.bashrc
    line: "test ! -r /etc/profile.d/cluster-os-tool-keys.sh || . /etc/profile.d/cluster-os-tool-keys.sh"
    insertbefore: BOF

- name: Install the check for files that fill the logins' memory
  copy: {src: memory-full, dest: /usr/local/sbin/cluster-os-memory-full, mode: '0755'}

# logind has no such seat, so pam_systemd starts no session. For sshd it ignores the class `none`.
- name: Write the rule for a login outside that memory
  copy:
    content: "# Written by the role users of Cluster-OS.\nXDG_SEAT DEFAULT=none\n"
    dest: /etc/security/cluster-os-no-session.conf
    mode: '0644'

- name: Find the programs that start sessions
  find: {paths: /etc/pam.d, patterns: [sshd, login, su, sudo-i]}
  register: users_pam_services

- name: Let the operator log in while that memory is full
  blockinfile:
    path: "{{ item }}"
    insertbefore: BOF
    marker: "# {mark} the operator's login, by the role users of Cluster-OS"
    block: |
      session [success=ignore default=1] pam_exec.so quiet quiet_log stdout /usr/local/sbin/cluster-os-memory-full
      session optional pam_env.so readenv=0 conffile=/etc/security/cluster-os-no-session.conf
  loop: "{{ users_pam_services.files | map(attribute='path') | sort }}"
