# These two come first, so that a wrong setting changes no file.
- name: Check slurm.conf
  command:
    argv: [python3, -Ic, "{{ lookup('file', 'check_conf.py') }}"]
    stdin: >-
      {{ {'text': lookup('template', 'slurm.conf.j2'), 'keys': role_settings.slurm_settings | list,
          'is_thorough': role_settings.slurm_try_settings} | to_json }}
  check_mode: false
  changed_when: false
  # A check may have no Python yet.
  when: slurm_is_installed or not ansible_check_mode

- name: Create the folder for the jobs' temporary files in slurm_tmp_disk
  file: {path: "{{ slurm_tmp }}", state: directory, owner: root, group: root, mode: '1733'}

- name: Create the folders of the program behind the units
  file: {path: "/usr/local/lib/cluster-os-slurm/{{ item }}", state: directory, mode: '0755'}
  loop: ['', lib, lib/cluster_os, slurm, slurm/controller, slurm/controller/verbs]

- name: Install its modules
  copy: {src: "../{{ item }}", dest: "/usr/local/lib/cluster-os-slurm/{{ item }}", mode: '0755'} # noqa no-relative-paths
  loop: "{{ slurm_program_files }}"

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

# Every SLURM command would warn of an empty file.
- name: Create the file for the accounting settings
  copy: {dest: /etc/slurm/accounting.conf, content: "# Accounting is off.\n", force: false, mode: '0644'}

- name: Read the CPUs as SLURM counts them
  shell: slurmd -C 2>/dev/null | grep ^NodeName= || true # noqa risky-shell-pipe
  register: slurm_hardware
  check_mode: false
  changed_when: false

- name: Write this node's settings
  template: {src: "{{ item }}.j2", dest: "/etc/slurm/{{ item }}", mode: '0644'}
  loop: [node.conf, node-cgroup.conf, node-gres.conf, node.env]
  notify: Restart slurmd

# Release 1.1 switched the private folders off in slurm.conf. In a cluster controller/private_tmp.py
# does this too, as the leader's play may come first.
- name: Keep the common /tmp for jobs that started without the plugin
  shell:
    cmd: grep -qi ^JobContainerType slurm.conf || echo BasePath=none >node-job_container.conf
    chdir: /etc/slurm
    creates: /etc/slurm/node-job_container.next
    removes: /etc/slurm/slurm.conf

# A job can start no step once its node's setting has changed. `node-sync` moves this file in place
# when the node is idle.
- name: Write the settings for the jobs' private folders
  template: {src: node-job_container.conf.j2, dest: "/etc/slurm/{{ item.name }}", force: "{{ item.force }}", mode: '0644'}
  loop:
    - {name: node-job_container.conf, force: false}
    - {name: node-job_container.next, force: true}

- name: Write the settings that the controller serves
  copy:
    dest: /etc/slurm/{{ item }}.conf
    content: "# Written by the role slurm of Cluster-OS. Each node has its own.\nInclude /etc/slurm/node-{{ item }}.conf\n"
    mode: '0644'
  loop: [cgroup, gres, job_container]

- name: Create the folder for the jobs' private folders
  file: {path: "{{ slurm_tmp }}/private", state: directory, owner: root, group: root, mode: '0755', follow: false}
  when: role_settings.slurm_private_tmp

- name: Empty those folders at boot
  copy:
    dest: /etc/tmpfiles.d/cluster-os-slurm.conf
    content: "D! {{ slurm_tmp }} 1733 root root -\nD! {{ slurm_tmp }}/private 0755 root root -\n"
    mode: '0644'

- name: Install the scripts for the jobs' private folders
  copy: {src: "{{ item }}", dest: "/etc/slurm/{{ item }}", mode: '0755'}
  loop: "{{ ['keep-work-folder'] + (['advance-namespace-ids'] if slurm_host.container else []) }}"

- name: Write the scripts that run before and after a job
  template: {src: "{{ item }}.j2", dest: "/etc/slurm/{{ item }}", mode: '0755'}
  loop: [task-prolog, remove-job-tmp]

# One that an administrator has installed stays.
- name: Give salloc the jobs' network settings
  copy: {src: salloc, dest: /usr/local/bin/salloc, force: false, mode: '0755'}

- name: Install the command that leads SSH into a job
  copy: {src: cluster-os-job-ssh, dest: /usr/local/bin/cluster-os-job-ssh, mode: '0755'}

- name: Install the script that adds an environment to a job's record
  copy: {src: record-environment, dest: /etc/slurm/record-environment, mode: "{{ '0644' if slurm_extra_is_constraint else '0755' }}"}

- name: Install the check that runs before a job
  copy: {src: prolog, dest: /etc/slurm/check-mounts, mode: '0755'}

# A site that names its own plugins may have its own script.
- name: Write the script that sees each new job
  template: {src: job_submit.lua.j2, dest: /etc/slurm/job_submit.lua, mode: '0644'}
  when: "'JobSubmitPlugins' not in role_settings.slurm_settings"

- name: Write the script that chooses a job's CPUs, and how srun starts MPI
  template: {src: cli_filter.lua.j2, dest: /etc/slurm/cli_filter.lua, mode: '0644'}
  when: "'CliFilterPlugins' not in role_settings.slurm_settings"

- name: Install the program that sends job mail
  copy: {src: cluster-os-slurm-mail, dest: /usr/local/sbin/cluster-os-slurm-mail, mode: '0755'}

- name: Write the mail settings
  copy:
    content: >-
      {{ slurm_mail | combine({'password': cluster_os_secrets.mail_password | default(slurm_mail_password | default(''))}) | to_json }}
    dest: /etc/slurm/mail.json
    owner: root
    group: slurm
    mode: '0640'
  no_log: true

- name: Create the folder for Dask's settings
  file: {path: /etc/dask, state: directory, mode: '0755'}
  when: slurm_is_cluster

# Dask would listen on the address of the default route: unencrypted, and not reachable from other networks.
- name: Keep Dask's traffic in the mesh
  copy:
    dest: /etc/dask/cluster-os.yaml
    content: "# Written by the role slurm of Cluster-OS.\njobqueue: {slurm: {interface: cos0}}\n"
    mode: '0644'
  when: slurm_is_cluster

# Empty unless it has a template: the agent gives any other to the controller.
- name: Give the controller the timetable
  copy: {dest: /etc/slurm/timetable-v2.json, content: "{{ role_settings.slurm_timetable | to_json }}\n", mode: '0644'}
  when: slurm_is_cluster

- name: Write slurm.conf
  template: {src: slurm.conf.j2, dest: /etc/slurm/slurm.conf, mode: '0644'}
  notify: Reconfigure SLURM

# munge refuses credentials when clocks differ by minutes. Containers share their host's clock.
- name: Follow the controller's clock
  template: {src: chrony.conf.j2, dest: /etc/chrony/conf.d/cluster-os.conf, mode: '0644'}
  when: "'chrony' in slurm_packages"
  notify: Restart chrony
