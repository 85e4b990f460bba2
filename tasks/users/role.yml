# Paths begin at the folder that holds playbooks/ and tasks/.
name: users
version: 1.0.0
playbook: playbooks/users.yml
rerun_on_roles: false
users: true
