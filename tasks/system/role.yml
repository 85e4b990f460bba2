name: system
version: 1.0.0
controller: run
rerun_on_roles: false
remove: remove.yml
secrets:
  peers: {rotate: on-revoke}
