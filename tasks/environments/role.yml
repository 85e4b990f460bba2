name: environments
version: 1.0.0
remove: remove.yml
ready: ready
publish: publish
rerun_on_publish: false
rerun_on_roles: false
