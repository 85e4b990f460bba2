name: accounting
version: 1.0.0
receipts: true
selftest: {rows: [accounting]}
remove: remove.yml
after: [users, slurm]
users: true
controller: cluster-os-accounting
mesh_ports: [6819/tcp]
secrets:
  peers: {rotate: on-revoke}
commands:
  accounting:
    about: "The job history: usage"
    program: cluster-os-accounting
    usage: "[action]"
    actions:
      usage: each user's jobs, CPU hours and GPU hours of the last 30 days
    options: {--json: print JSON}
    examples: [usage]
hooks: {backup: hooks/backup, maintenance: hooks/maintenance}

leader_units: [cluster-os-accounting-db.service, slurmdbd.service, cluster-os-accounting-dump.timer]
leader_ready: leader-ready
failover_after: 15s
# A new leader loads the dump first.
start_timeout: 30m
address: true
state: [/var/lib/cluster-os-accounting/dump]

built_in:
  order: 4
  help: {Job history: [accounting]}
