name: nvidia
version: 1.0.0
opt_in: true
publish: publish
rerun_on_publish: false
rerun_on_roles: false
