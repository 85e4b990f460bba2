- name: Install the program behind the units
  copy: {src: cluster-os-slurm, dest: /usr/local/sbin/cluster-os-slurm, mode: '0755'}

# By hand. The package's own key is binary, so all hosts get its digest, the controller too.
- name: Take the controller's munge key
  shell: | # noqa risky-shell-pipe
    key=/etc/munge/munge.key
    if ! test -s $key; then head -c 64 /dev/urandom | sha256sum | cut -c 1-64
    elif grep -Eqx '[0-9a-f]{64}' $key; then cat $key
    else sha256sum <$key | cut -c 1-64; fi
  register: slurm_own_key
  check_mode: false
  changed_when: false
  no_log: true
  when: slurm_is_controller and not slurm_is_cluster and slurm_munge_key is undefined

- name: Write the munge key
  copy:
    content: >-
      {{ cluster_os_secrets.munge if slurm_is_cluster
         else slurm_munge_key | default(hostvars[slurm_controller].slurm_own_key.stdout) }}
    dest: /etc/munge/munge.key
    owner: munge
    group: munge
    mode: '0400'
  no_log: true
  notify: Restart munge

- name: Create the file for the first job id
  copy: {dest: /etc/slurm/first-job-id.conf, content: "FirstJobId=1\n", force: false, mode: '0644'}

- name: Write this node's settings
  template: {src: "{{ item }}.j2", dest: "/etc/slurm/{{ item }}", mode: '0644'}
  loop: [node.conf, node-cgroup.conf, node-gres.conf, node.env]
  notify: Restart slurmd

- name: Write the settings that the controller serves
  copy:
    dest: /etc/slurm/{{ item }}.conf
    content: "# Written by the role slurm of Cluster-OS. Each node has its own.\nInclude /etc/slurm/node-{{ item }}.conf\n"
    mode: '0644'
  loop: [cgroup, gres]

- name: Write the environment of MPI jobs
  template: {src: task-prolog.j2, dest: /etc/slurm/task-prolog, mode: '0755'}

- name: List the nodes that are down or have departed
  template: {src: absent-nodes.j2, dest: /etc/slurm/absent-nodes, mode: '0644'}
  when: slurm_is_cluster and slurm_is_controller

- name: Write slurm.conf
  template: {src: slurm.conf.j2, dest: /etc/slurm/slurm.conf, mode: '0644'}
  notify: Reconfigure SLURM

# munge refuses credentials when clocks differ by minutes. Containers share their host's clock.
- name: Follow the controller's clock
  template: {src: chrony.conf.j2, dest: /etc/chrony/conf.d/cluster-os.conf, mode: '0644'}
  when: "'chrony' in slurm_packages"
  notify: Restart chrony
