name: tools
version: 1.0.0
selftest: {rows: [compilers]}
remove: remove.yml
users: true
# There is no `ready`: a cluster without internet converges, and `publish` says what is missing.
publish: publish
recheck_on: [/run/cluster-os-environments/roles.json, cluster-os-environments.service]
rerun_on_publish: false
rerun_on_roles: false
