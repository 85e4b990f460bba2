# Paths begin at the folder that holds playbooks/ and tasks/.
name: tools
version: 1.0.0
playbook: playbooks/tools.yml
remove: playbooks/tools-remove.yml
users: true
# There is no `ready`: a cluster without internet converges, and `publish` says what is missing.
publish: tasks/tools/publish
rerun_on_publish: false
rerun_on_roles: false
