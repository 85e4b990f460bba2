name: environments
version: 1.0.0
selftest: {rows: [environments], timeout: 60m}
remove: remove.yml
controller: cluster-os-env
controller_unit: cluster-os-environments.service
rerun_on_roles: false
