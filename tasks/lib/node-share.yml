# How a node that runs both is split between Kubernetes and SLURM. Both roles read this file, and
# give it the node's `share_cpus` (cores) and `share_memory_mb`.
# The settings are declared in meta/argument_specs.yml.
share_is_split: "{{ 'slurm' in cluster_os_roles | default([]) and 'kubernetes' in cluster_os_roles | default([]) }}"
share_percent: "{{ role_settings.kubernetes_share | int }}"
share_least_mb: 1536
share_too_small: >-
  {{ 'it has ' ~ share_memory_mb ~ ' MiB of memory, and needs ' ~ (3500 if share_is_split else 1800)
       if share_memory_mb | int < (3500 if share_is_split else 1800)
     else 'its one core is for SLURM' if share_is_split and share_cpus | int < 2 else '' }}
share_kubernetes_cpus: >-
  {{ 0 if share_too_small or not share_is_split
     else [[share_cpus | int * share_percent | int // 100, 1] | max, share_cpus | int - 1] | min }}
share_kubernetes_mb: >-
  {{ 0 if share_too_small or not share_is_split
     else [share_memory_mb | int * share_percent | int // 100, share_least_mb] | max }}
