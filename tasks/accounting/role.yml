# Paths begin at the folder that holds playbooks/ and tasks/.
name: accounting
version: 1.0.0
playbook: playbooks/accounting.yml
remove: playbooks/accounting-remove.yml
after: [users, slurm]
rerun_on_roles: false
rerun_on_publish: false
users: true
ready: tasks/accounting/ready
publish: tasks/accounting/publish

leader_units: [cluster-os-accounting-db.service, slurmdbd.service, cluster-os-accounting-dump.timer]
leader_ready: tasks/accounting/leader-ready
failover_after: 15s
# A new leader loads the dump first.
start_timeout: 30m
address: true
state: [/var/lib/cluster-os-accounting/dump]
