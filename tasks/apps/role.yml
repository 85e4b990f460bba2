name: apps
version: 1.0.0
opt_in: true
selftest: {rows: [Kubernetes volume, ingress]}
remove: remove.yml
after: [users, shared, environments, kubernetes]
users: true
controller: run

leader_units: [cluster-os-lan-address.service]
leader_ready: leader-ready
failover_after: 10s
