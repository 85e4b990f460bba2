# How a node's cores and memory are divided: docs/operate/limits.md. The roles users, slurm and
# kubernetes read this file, and give it the node's `share_cpus` (cores) and `share_memory_mb`.
# The settings are declared in meta/argument_specs.yml.
share_has_jobs: "{{ 'slurm' in cluster_os_roles | default(['slurm']) }}"
share_is_split: "{{ share_has_jobs and 'kubernetes' in cluster_os_roles | default([]) }}"
share_percent: "{{ role_settings.kubernetes_share | default(25) | int }}"
share_too_small: >-
  {{ 'it has ' ~ share_memory_mb ~ ' MiB of memory, and needs ' ~ (3500 if share_is_split else 1800)
       if share_memory_mb | int < (3500 if share_is_split else 1800)
     else 'its one core is for SLURM' if share_is_split and share_cpus | int < 2 else '' }}
share_has_pods: "{{ 'kubernetes' in cluster_os_roles | default([]) and not share_too_small }}"
share_has_both: "{{ share_has_jobs and share_has_pods }}"
# In the pool, only a server of Kubernetes keeps the pods' share, and the hub borrows more from SLURM.
share_is_pooled: >-
  {{ share_has_both and role_settings.kubernetes_share is undefined
     and 'jupyterhub' in cluster_os_roles and 'apps' not in cluster_os_roles }}
share_kubernetes_cpus: >-
  {{ 0 if not share_has_both else 1 if share_is_pooled
     else [[share_cpus | int * share_percent | int // 100, 1] | max, share_cpus | int - 1] | min }}

share_has_budget: "{{ role_settings.memory_budget }}"
# The hub and one notebook.
share_min_pods_mb: 1536
# One notebook or one grading job. Only the smallest parts of pods and logins come before it.
share_min_jobs_mb: 1024
# The memory beyond that of the smallest node that can run the same services.
share_extra_mb: "{{ [share_memory_mb | int - (3500 if share_has_both else 1700), 0] | max }}"
# Any node may come to lead any service, so all keep the same. The kernel's tables grow with the memory.
share_system_mb: "{{ [896, share_memory_mb | int * 2 // 5] | min + share_extra_mb | int // 32 }}"
share_users_mb: "{{ share_memory_mb | int - share_system_mb | int }}"
share_min_logins_mb: "{{ [256, share_memory_mb | int // 8] | min }}"
share_default_logins_mb: >-
  {{ [share_min_logins_mb | int + share_extra_mb | int // 4, [2048, share_memory_mb | int // 8] | max] | min }}
share_max_logins_mb: >-
  {{ share_users_mb | int - share_min_jobs_mb - (share_min_pods_mb if share_has_both else 0) }}
share_logins_mb: >-
  {{ [[role_settings.memory_for_logins | default(share_default_logins_mb) | int, share_max_logins_mb | int] | min,
      share_min_logins_mb | int] | max if share_has_jobs or share_has_pods else share_users_mb }}

# What jobs and pods have together. Without the budget, logins have no part.
share_work_mb: >-
  {{ share_users_mb | int - share_logins_mb | int if share_has_budget
     else share_memory_mb | int - ([share_memory_mb | int // 20, 256] | max if share_has_jobs else 256) }}
# The control plane, the hub and the four notebooks of one core.
share_max_pooled_mb: 5120
share_asked_pods_mb: >-
  {{ [share_memory_mb | int * share_percent | int // 100, share_max_pooled_mb if share_is_pooled else share_memory_mb | int] | min }}
# With 256 MiB more, a small node can be a server too.
share_budget_pods_mb: >-
  {{ [[share_asked_pods_mb | int, share_min_pods_mb + 256] | max, share_work_mb | int - share_min_jobs_mb] | min }}
share_kubernetes_mb: >-
  {{ 0 if not share_has_pods else share_work_mb if not share_has_jobs
     else [(share_budget_pods_mb if share_has_budget else share_asked_pods_mb) | int, share_min_pods_mb] | max }}
share_jobs_mb: "{{ share_work_mb | int - share_kubernetes_mb | int if share_has_jobs else 0 }}"
