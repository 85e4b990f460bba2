name: apps
version: 1.0.0
receipts: true
opt_in: true
selftest: {rows: [Kubernetes volume, ingress]}
remove: remove.yml
after: [users, shared, environments, kubernetes]
users: true
controller: run
lan_ports: [80/tcp, 443/tcp]
