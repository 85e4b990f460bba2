- name: Check that the inventory names a controller
  assert:
    that: slurm_controller != ''
    fail_msg: no host is the controller; put one into the group slurm_controller
    quiet: true
  when: not slurm_is_cluster

# MPI tells machines apart by hostname, and fresh installations all have the same.
- name: Take the node's unique name as the hostname
  when: slurm_is_cluster and inventory_hostname is match('.*-[0-9a-f]{6}$')
  block:
    - name: Read the hostname
      command: hostname -s
      register: slurm_hostname
      check_mode: false
      changed_when: false

    - name: Set the hostname
      shell: name={{ inventory_hostname | quote }}; echo "$name" >/etc/hostname && hostname "$name"
      changed_when: true
      when: slurm_hostname.stdout | lower == inventory_hostname[:-7]

- name: Read the hardware
  shell: | # noqa risky-shell-pipe
    gpus=$(for gpu in $(sh -c {{ lookup('file', 'gpus') | quote }}); do printf '"%s",' "$gpu"; done)
    # A node that is registered without models can change that only while it has no job.
    if grep -qs '^Name=gpu File=' /etc/slurm/node-gres.conf && pgrep -f '^slurmstepd: [[]' >/dev/null; then
      gpus=$(echo "$gpus" | sed 's/:[a-z0-9_]*//g')
    fi
    container=false cgroups=false lacks_avx=false
    if grep '^flags' /proc/cpuinfo | grep -qvw avx; then lacks_avx=true; fi
    if systemd-detect-virt --quiet --container; then container=true
    elif grep -qsw memory /sys/fs/cgroup/cgroup.controllers; then cgroups=true; fi
    printf '{"hostname": "%s", "cpus": "%s", "cores": "%s", "memory_mb": "%s", "gpus": [%s], "container": %s, "cgroups": %s, "lacks_avx": %s}' \
      "$(hostname -s | tr -c 'A-Za-z0-9\n-' '?')" "$(nproc --all)" \
      "$(lscpu --all --parse=socket,core | grep -v '^#' | sort -u | wc -l)" \
      "$(sh -c {{ lookup('file', '../lib/memory-mb') | quote }})" "${gpus%,}" $container $cgroups $lacks_avx
  register: slurm_probe
  check_mode: false
  changed_when: false

- name: Read the settings
  role_settings: {role: slurm, others: [../lib]}

- name: Check the values that go into the configuration
  assert:
    that: item.value | string is match(item.pattern)
    fail_msg: >-
      {{ inventory_hostname | to_json }} is left out of SLURM: {{ item.name }} cannot be
      {{ item.value | string | truncate(80) | to_json }}
    quiet: true
  loop: "{{ slurm_checks }}"
  loop_control:
    label: "{{ item.name }}"

- import_tasks: ../lib/missing-packages.yml
  vars: {packages_wanted: "{{ slurm_packages }}"}

- name: Record whether the packages are there
  set_fact: {slurm_is_installed: "{{ packages_missing.stdout == '' }}"}

- name: Fetch the package lists
  apt: {update_cache: true, lock_timeout: 900}
  when: packages_missing.stdout != ''

- name: Find SLURM's version
  shell: | # noqa risky-shell-pipe
    dpkg-query -W -f '${Version}' slurmd 2>/dev/null | grep . ||
      LC_ALL=C apt-cache policy slurmd | sed -n 's/^ *Candidate: //p'
  register: slurm_available
  check_mode: false
  changed_when: false

# A check on a machine without package lists cannot know the version.
- name: Check SLURM's version
  assert:
    that: slurm_version is version(slurm_releases[0].since, '>=')
    fail_msg: >-
      this role needs SLURM {{ slurm_releases[0].since }} or later, as in Debian 13 and Ubuntu 24.04;
      this machine's archive has {{ slurm_version if slurm_version != '0' else 'none' }}
    quiet: true
  when: slurm_version != '0' or not ansible_check_mode

- name: Create the folders
  file: {path: "{{ item }}", state: directory, owner: root, group: root, mode: '0755'}
  loop:
    - /etc/slurm
    - /etc/systemd/system/munge.service.d
    - /etc/systemd/system/slurmctld.service.d
    - /etc/systemd/system/slurmd.service.d

# Before the packages, which would start both daemons without a configuration.
- name: Configure the controller's unit
  template:
    src: slurmctld.service.j2
    dest: /etc/systemd/system/slurmctld.service.d/cluster-os.conf
    mode: '0644'
  notify: Reload systemd

- name: Configure the worker's unit
  template:
    src: slurmd.service.j2
    dest: /etc/systemd/system/slurmd.service.d/cluster-os.conf
    mode: '0644'
  notify: [Reload systemd, Restart slurmd]

# Notebooks in pods mount that folder, and would lose a new one.
- name: Restart munge whenever it ends, and keep its folder
  copy:
    content: |
      # Written by the role slurm of Cluster-OS.
      [Unit]
      StartLimitIntervalSec=0

      [Service]
      Restart=always
      RestartSec=2
      RuntimeDirectoryPreserve=yes
    dest: /etc/systemd/system/munge.service.d/cluster-os.conf
    mode: '0644'
  notify: Reload systemd

- import_tasks: ../lib/chrony.yml
  when: "'chrony' in packages_missing.stdout_lines"

- name: Install SLURM, munge and Open MPI
  apt:
    name: "{{ slurm_packages }}"
    install_recommends: false
    fail_on_autoremove: true
    lock_timeout: 900
  when: packages_missing.stdout != ''

# Before 24.11, SLURM opens libpmix.so, a link that only this package has. Without it every srun fails.
- import_tasks: ../lib/packages.yml
  vars: {packages_wanted: [libpmix-dev]}
  when: slurm_needs_pmix_link | bool
