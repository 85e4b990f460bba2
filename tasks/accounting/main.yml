- name: Read the settings
  role_settings: {}

- name: Work out how long records stay
  command:
    argv: ["{{ accounting_program }}", plan]
    stdin: "{{ role_settings | combine({'users': {}}) | to_json }}"
  register: accounting_planned
  check_mode: false
  changed_when: false

- name: Read how SLURM is set up on this node
  shell: if grep -qs proctrack/cgroup /etc/slurm/node.conf; then echo cgroup; else echo linux; fi
  register: accounting_gather
  check_mode: false
  changed_when: false

- name: Create the folders
  file: {path: "{{ item }}", state: directory, owner: root, group: root, mode: '0755'}
  loop: [/etc/systemd/system/slurmdbd.service.d, /etc/cluster-os-accounting]

- name: Create the database's folders
  file: {path: "{{ item }}", state: directory, owner: slurm, group: slurm, mode: '0700'}
  loop: ["{{ accounting_folder }}", "{{ accounting_folder }}/dump"]

# Before the packages, which would start slurmdbd on every node.
- name: Install the units
  template: {src: "{{ item.src }}.j2", dest: "/etc/systemd/system/{{ item.dest }}", mode: '0644'}
  loop:
    - {src: slurmdbd.service, dest: slurmdbd.service.d/cluster-os.conf}
    - {src: db.service, dest: cluster-os-accounting-db.service}
    - {src: standby.service, dest: cluster-os-accounting-standby.service}
    - {src: dump.service, dest: cluster-os-accounting-dump.service}
    - {src: dump.timer, dest: cluster-os-accounting-dump.timer}
  loop_control: {label: "{{ item.dest }}"}
  notify: Reload systemd

- import_tasks: ../lib/packages.yml
  vars: {packages_wanted: [slurmdbd, mariadb-server-core, mariadb-client, python3, gcc, libc6-dev]}

# It holds slurmdbd's replies until the standbys have the jobs.
- import_tasks: ../lib/native.yml
  vars: {native_folder: /usr/local/lib/cluster-os-accounting, native_files: [replies.c]}

# The agent starts it on the leader.
- name: Keep slurmdbd from starting at boot
  file: {path: /etc/systemd/system/multi-user.target.wants/slurmdbd.service, state: absent}

- name: Configure MariaDB
  template: {src: mariadb.cnf.j2, dest: /etc/cluster-os-accounting/mariadb.cnf, mode: '0644'}

- name: Configure slurmdbd
  template: {src: slurmdbd.conf.j2, dest: /etc/slurm/slurmdbd.conf, owner: slurm, group: slurm, mode: '0600'}
  notify: Reload slurmdbd

- name: Write the limits for the controller
  copy:
    content: "{{ role_settings | combine(accounting_connection) | to_nice_json }}\n"
    dest: /etc/cluster-os-accounting/settings.json
    mode: '0644'

- name: Install seff
  copy: {src: seff, dest: /usr/local/bin/seff, mode: '0755'}
