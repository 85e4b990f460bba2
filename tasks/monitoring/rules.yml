# The playbook replaces each "2m" of an alert by monitoring_alert_after.
groups:
  - name: history
    rules:
      - record: node:cpu:ratio
        expr: 1 - avg by (node) (rate(node_cpu_seconds_total{mode="idle"}[2m]))
      - record: node:memory:ratio
        expr: max by (node) (1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes)
      - record: cluster:cpu:ratio
        expr: 1 - avg(rate(node_cpu_seconds_total{mode="idle"}[2m]))
      - record: cluster:memory:ratio
        expr: 1 - sum(node_memory_MemAvailable_bytes) / sum(node_memory_MemTotal_bytes)
      - record: cluster:nodes:count
        expr: sum(cluster_os_node_up)
  - name: alerts
    interval: 10s
    rules:
      - alert: NodeDown
        expr: max by (node) (cluster_os_node_up) == 0 unless on (node) cluster_os_node_in_maintenance == 1 unless on (node) cluster_os_node_asleep == 1
        for: 2m
        annotations: {summary: "{{ $labels.node }} is down"}
      # The text may change while the problem lasts, so only its kind is a label.
      - alert: Problem
        expr: max by (source, kind) (cluster_os_problem)
        for: 2m
        annotations:
          summary: '{{ range query (printf "cluster_os_problem{source=%q,kind=%q}" $labels.source $labels.kind) }}{{ .Labels.what }}. {{ end }}'
      - alert: MonitorBlind
        expr: time() - max by (node) (cluster_os_status_read_seconds) > 60
        for: 2m
        annotations: {summary: "{{ $labels.node }} cannot read the cluster's status, so it misses new problems; run there: cluster-os doctor"}
      - alert: DiskNearlyFull
        expr: min by (node, device) (node_filesystem_avail_bytes / node_filesystem_size_bytes unless node_filesystem_readonly == 1) < 0.05
        for: 2m
        annotations: {summary: "{{ $labels.device }} of {{ $labels.node }} is over 95 % full"}
