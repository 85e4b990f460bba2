name: users
version: 1.0.0
rerun_on_roles: false
users: true
hooks: {maintenance: hooks/maintenance}
