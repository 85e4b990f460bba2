# The settings are declared in meta/argument_specs.yml.
# Reading the leader's name would run the play on every node when another one leads.
slurm_is_cluster: "{{ cluster_os_address is defined }}"
slurm_controller: "{{ groups['slurm_controller'] | default([]) | first | default('') }}"
slurm_is_controller: "{{ cluster_os_is_leader if slurm_is_cluster else inventory_hostname == slurm_controller }}"
slurm_address: >-
  {{ cluster_os_address if slurm_is_cluster else slurm_controller_address
     | default(hostvars[slurm_controller].ansible_host | default(slurm_controller)) }}

# Below tasks/: what cluster-os-slurm needs on a host.
slurm_program_files:
  - lib/launch
  - lib/cluster_os/__init__.py
  - lib/cluster_os/holders.py
  - lib/cluster_os/launch.py
  - lib/cluster_os/system.py
  - slurm/controller/__init__.py
  - slurm/controller/private_tmp.py
  - slurm/controller/slurm.py
  - slurm/controller/verbs/__init__.py
  - slurm/controller/verbs/holds.py
  - slurm/controller/verbs/leader.py
  - slurm/controller/verbs/node.py
  - slurm/controller/verbs/partitions.py
  - slurm/controller/verbs/registration.py
  - slurm/controller/verbs/__main__.py

slurm_sleeps: "{{ slurm_is_cluster and role_settings.slurm_sleep_after | int > 0 }}"

slurm_packages: >-
  {{ ['munge', 'slurmctld', 'slurmd', 'slurm-client', 'openmpi-bin', 'python3-mpi4py']
     + (['gcc', 'libc6-dev'] if slurm_is_cluster or slurm_host.lacks_avx else [])
     + (['chrony'] if role_settings.slurm_chrony else [])
     + (['ethtool'] if slurm_sleeps and not slurm_host.container else [])
     + (['libpam-slurm-adopt'] if slurm_adopts_logins else []) }}
slurm_is_compute_node: "{{ role_settings.slurm_compute_group == 'all' or role_settings.slurm_compute_group | default('', true) in group_names }}"
slurm_adopts_logins: "{{ slurm_is_compute_node or (slurm_is_cluster and (role_settings.slurm_private_tmp or role_settings.memory_budget)) }}"
slurm_tmp: "{{ role_settings.slurm_tmp_disk }}/job-tmp"
# SLURM takes no job from anybody once it has MaxJobCount.
slurm_max_user_jobs: >-
  {{ role_settings.slurm_user_jobs | default(role_settings.slurm_settings.MaxJobCount | default(10000) | int(10000) // 2
                               if role_settings.user_limits else 'unlimited') }}
slurm_mail:
  relay: "{{ role_settings.slurm_mail_relay }}"
  sender: "{{ role_settings.slurm_mail_from }}"
  domain: "{{ role_settings.slurm_mail_domain }}"
  user: "{{ role_settings.slurm_mail_user }}"

# What differs between releases. A newer release takes the last row.
slurm_releases:
  - {since: '23.11', no_cgroups: autodetect} # Ubuntu 24.04
  - {since: '24.05', no_cgroups: disabled} # Debian 13 has 24.11
slurm_version: "{{ slurm_available.stdout | regex_search('[0-9]+[.][0-9]+') | default('0', true) }}"
slurm_needs_pmix_link: "{{ slurm_version != '0' and slurm_version is version('24.11', '<') }}"
slurm_release: "{{ slurm_releases | selectattr('since', 'version', slurm_version, '<=') | list | last | default(slurm_releases[-1]) }}"

# What the host says about itself: tasks/slurm/install.yml checks each value before it is used.
slurm_host: "{{ slurm_probe.stdout | from_json }}"
share_cpus: "{{ slurm_host.cores | default(1) }}"
share_memory_mb: "{{ slurm_host.memory_mb }}"
slurm_memory_mb: >-
  {{ slurm_host.memory_mb | int - share_kubernetes_mb | int - role_settings.slurm_reserved_mb | int
     if role_settings.slurm_reserved_mb is defined else share_jobs_mb }}
# slurmd leaves out efficiency cores, which then count towards Kubernetes' share. A check has no slurmd yet.
slurm_counted: >-
  {{ slurm_hardware.stdout | default('')
     | regex_findall(' CPUs=([0-9]+) .* ThreadsPerCore=([1-9][0-9]*) ') | first | default([]) }}
slurm_cpus: "{{ slurm_counted[0] if slurm_counted else slurm_host.cpus }}"
slurm_cores: "{{ slurm_counted[0] | int // slurm_counted[1] | int if slurm_counted else share_cpus }}"
slurm_kept_cores: "{{ share_kubernetes_cpus | int - [share_cpus | int - slurm_cores | int, 0] | max }}"
slurm_groups: "{{ cluster_os_group_names | reject('equalto', 'all') | list if slurm_is_cluster else slurm_partitions | default([]) }}"
# Reading `groups` would run the play again whenever a node comes or goes.
slurm_known_groups: "{{ ['all'] if role_settings.slurm_compute_group | default('all', true) in slurm_groups + ['all'] else groups | list }}"
# So would the whole of `group_names`, whenever another role puts the node into a group.
slurm_own_groups: "{% for group in slurm_groups if group in group_names %}{{ group }},{% endfor %}-"
slurm_label_groups: >-
  {{ cluster_os_labels.items() | map('join', '_') | map('regex_replace', '[^A-Za-z0-9_]', '_') | map('regex_replace', '^', 'label_') | list
     if cluster_os_labels is defined else group_names | select('match', 'label_') | list }}
slurm_features: "{{ (slurm_own_groups.split(',')[:-1] + slurm_label_groups) | unique | sort }}"
# `gpu:rtx_3090:2,gpu:t4:1`, or `gpu:3`. In the order of the devices, as SLURM numbers the GPUs by it.
slurm_gpu_kinds: "{{ slurm_host.gpus | map('regex_replace', '^[^:]*', 'gpu') | list }}"
slurm_gres: >-
  {% for kind in slurm_gpu_kinds | unique %}{{ kind }}:{{ slurm_gpu_kinds | select('equalto', kind) | list | length
  }}{{ '' if loop.last else ',' }}{% endfor %}
# SLURM fills the nodes of the lowest weight first. Sizes count in powers of two, so that similar nodes weigh the same.
slurm_powers: [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048]
slurm_weight: >-
  {{ 10000 * (slurm_host.gpus | length)
     + 100 * (slurm_powers | select('lt', slurm_host.memory_mb | int / 1024) | list | length)
     + (slurm_powers | select('le', slurm_host.cpus | int) | list | length) }}
slurm_node_conf: "RealMemory={{ slurm_memory_mb }}{{ ' CoreSpecCount=' ~ slurm_kept_cores if slurm_kept_cores | int > 0 else '' }}{{ slurm_node_traits }}"
slurm_whole_mb: "{{ slurm_memory_mb | int + share_kubernetes_mb | int }}"
slurm_node_traits: >-
  {{ ' Gres=' ~ slurm_gres if slurm_host.gpus else ''
  }}{{ ' Feature=' ~ slurm_features | join(',') if slurm_features else '' }} Weight={{ slurm_weight }}

# `\Z`, because `$` also matches before a last newline.
slurm_checks:
  - {name: the node's name, value: "{{ inventory_hostname }}", pattern: '(?!(all|default)\Z)[A-Za-z0-9][A-Za-z0-9.-]{0,62}\Z'}
  - {name: the hostname, value: "{{ slurm_host.hostname }}", pattern: '[A-Za-z0-9][A-Za-z0-9-]{0,62}\Z'}
  - {name: the memory for jobs in MiB, value: "{{ slurm_memory_mb }}", pattern: '[1-9][0-9]{1,7}\Z'}
  - {name: the number of CPUs, value: "{{ slurm_host.cpus }}", pattern: '[1-9][0-9]{0,3}\Z'}
  - {name: the GPU devices, value: "{{ slurm_host.gpus | join(' ') }}", pattern: '(/dev/(nvidia|dri/renderD)[0-9]{1,3}(:[a-z0-9_]{1,48})? ?){0,64}\Z'}
  - {name: the groups, value: "{{ (slurm_features + slurm_groups) | join(' ') }}", pattern: '[A-Za-z0-9_ ]*\Z'}
  - {name: the controller's address, value: "{{ slurm_address }}", pattern: '[A-Za-z0-9][A-Za-z0-9.-]{0,252}\Z'}
  - {name: slurm_mail_from, value: "{{ slurm_mail.sender }}", pattern: "{{ '.+' if slurm_mail.relay else '' }}"}
  - {name: slurm_compute_group, value: "{{ role_settings.slurm_compute_group | default('all', true) }}", pattern: "({{ (slurm_known_groups + slurm_groups) | map('regex_escape') | join('|') }})$"}
  - {name: slurm_mpi_network, value: "{{ role_settings.slurm_mpi_network }}", pattern: "{{ '' if role_settings.slurm_mpi_network | ipv4 else 'mesh|lan' }}"}
  - {name: slurm_settings, value: "{{ slurm_conf.items() | map('join', '=') | join(' ') }}", pattern: '[ -~]*\Z'}

slurm_conf: "{{ slurm_defaults | combine(slurm_power_saving if slurm_sleeps else {}, slurm_user_defaults, role_settings.slurm_settings) }}"
# SLURM ignores the case of a key, and every command warns of one that is given twice.
slurm_site_values: "{{ dict(role_settings.slurm_settings | map('lower') | zip(role_settings.slurm_settings.values())) }}"
# Otherwise a job's field Extra names its environments.
slurm_extra_is_constraint: "{{ 'extra_constraints' in slurm_site_values.schedulerparameters | default('') | string | lower }}"
# One more than the highest index. Each waiting array costs the controller a bit for each index.
slurm_array_size: 100001
slurm_user_defaults: >-
  {{ ({} if 'maxarraysize' in slurm_site_values else {'MaxArraySize': slurm_array_size})
     | combine({'LaunchParameters': 'use_interactive_step'}
               if role_settings.slurm_salloc_shell and 'launchparameters' not in slurm_site_values else {}) }}
slurm_tmp_fs: "{{ role_settings.slurm_settings.TmpFS | default(slurm_tmp) }}"
# A node decides itself when it sleeps, as SLURM sees no logins and no pods. Any SuspendTime switches
# power saving on; this one is ten years.
slurm_power_saving:
  SlurmctldParameters: enable_configless,idle_on_node_suspend
  SuspendTime: 315360000
  SuspendProgram: /usr/bin/true
  SuspendTimeout: 10
  SuspendRate: 0
  ResumeProgram: /etc/slurm/wake-nodes
  ResumeTimeout: "{{ role_settings.slurm_wake_timeout }}"
slurm_defaults:
  ClusterName: cluster
  SlurmUser: slurm
  SlurmctldParameters: enable_configless
  StateSaveLocation: /var/lib/slurm/slurmctld
  SlurmdSpoolDir: /var/lib/slurm/slurmd
  SlurmctldPidFile: /run/slurmctld/slurmctld.pid
  SlurmdPidFile: /run/slurm/slurmd.pid
  # Each node's copy names the node itself as SlurmctldHost.
  DebugFlags: NO_CONF_HASH
  SelectType: select/cons_tres
  SelectTypeParameters: CR_Core_Memory
  DefMemPerCPU: "{{ role_settings.slurm_memory_per_cpu }}"
  MaxNodeCount: "{{ role_settings.slurm_max_nodes }}"
  GresTypes: gpu
  MpiDefault: pmix
  CliFilterPlugins: lua
  ScronParameters: enable
  # So long, new jobs may get the groups that their user had before a change.
  GroupUpdateTime: 15
  # srun and slurmstepd's PMIx listen on all addresses. role.yml closes this range to the LAN.
  SrunPortRange: 62000-65500
  TaskProlog: /etc/slurm/task-prolog
  Prolog: /etc/slurm/check-mounts
  Epilog: /etc/slurm/remove-job-tmp
  # Each job has the step `extern`, which holds its private folders and the logins that it opens.
  PrologFlags: Contain
  # Each node switches it on or off for itself: node-job_container.conf.
  JobContainerType: job_container/tmpfs
  JobSubmitPlugins: lua
  # For requeued jobs. task-prolog empties a batch job's file at its first start, and cli_filter.lua srun's.
  JobFileAppend: 1
  MailProg: /usr/local/sbin/cluster-os-slurm-mail
  PropagateResourceLimitsExcept: MEMLOCK
  ReturnToService: 2
  SlurmdTimeout: 60
  # Commands wait this long for a controller, which covers a failover.
  MessageTimeout: 30
  SchedulerParameters: batch_sched_delay=0,sched_min_interval=20000,bf_interval=5,nohold_on_prolog_fail
  JobCompType: jobcomp/filetxt
  JobCompLoc: /var/lib/slurm/slurmctld/history
