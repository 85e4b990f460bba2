# Paths begin at the folder that holds playbooks/ and tasks/.
name: environments
version: 1.0.0
playbook: playbooks/environments.yml
remove: playbooks/environments-remove.yml
ready: tasks/environments/ready
publish: tasks/environments/publish
rerun_on_publish: false
rerun_on_roles: false
