- name: Read the settings
  role_settings: {}

- name: Plan the accounts
  command:
    argv: ["{{ accounting_program }}", plan]
    stdin: "{{ accounting_settings | combine(role_settings) | to_json }}"
  register: accounting_planned
  check_mode: false
  changed_when: false

- name: Read how SLURM is set up on this node
  shell: |
    if grep -qs proctrack/cgroup /etc/slurm/node.conf; then echo cgroup; else echo linux; fi
    if grep -qs ^AccountingStorageType /etc/slurm/accounting.conf; then echo connected; fi
  register: accounting_node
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
    - {src: dump.service, dest: cluster-os-accounting-dump.service}
    - {src: dump.timer, dest: cluster-os-accounting-dump.timer}
  loop_control: {label: "{{ item.dest }}"}
  notify: Reload systemd

- import_tasks: ../lib/packages.yml
  vars: {packages_wanted: [slurmdbd, mariadb-server-core, mariadb-client, python3]}

# The agent starts it on the leader.
- name: Keep slurmdbd from starting at boot
  file: {path: /etc/systemd/system/multi-user.target.wants/slurmdbd.service, state: absent}

- name: Configure MariaDB
  template: {src: mariadb.cnf.j2, dest: /etc/cluster-os-accounting/mariadb.cnf, mode: '0644'}

- name: Configure slurmdbd
  template: {src: slurmdbd.conf.j2, dest: /etc/slurm/slurmdbd.conf, owner: slurm, group: slurm, mode: '0600'}
  notify: Reload slurmdbd

- name: Write the accounts and their limits
  copy:
    content: "{{ accounting_plan | combine({'has_users': accounting_has_users}) | to_nice_json }}\n"
    dest: /etc/cluster-os-accounting/plan.json
    mode: '0644'

- name: Install seff
  copy: {src: seff, dest: /usr/local/bin/seff, mode: '0755'}

- name: Apply the changes to the units
  meta: flush_handlers

- name: Update the accounts in the database
  command: runuser -u slurm -- {{ accounting_program }} sync
  register: accounting_synced
  changed_when: accounting_synced.stdout != ''
  when: cluster_os_is_leader and cluster_os_leader_ready

# slurmctld needs slurmdbd and the accounts once. From then on it has a copy of them. A node
# that is connected does not read the leader's state, so a new leader starts no play there.
- name: Connect SLURM to the database
  when: "'connected' in accounting_node.stdout_lines or cluster_os_leader_ready"
  block:
    - name: Write the default time of users with a lower maximum
      copy:
        content: "{% for line in accounting_plan.default_times %}{{ line }}\n{% endfor %}"
        dest: /etc/slurm/default-times
        mode: '0644'

    - name: Write SLURM's accounting settings
      template: {src: accounting.conf.j2, dest: /etc/slurm/accounting.conf, mode: '0644'}
      notify: Reconfigure SLURM

    - name: Apply the changes to SLURM
      meta: flush_handlers

    - name: Have the controller look up new users
      command: /usr/local/sbin/cluster-os-slurm controller-users
      register: accounting_looked_up
      changed_when: accounting_looked_up.stdout != ''
