name: users
version: 1.0.0
receipts: true
early: true
users: controller
controller: run
secrets:
  peers: {rotate: on-revoke}
hooks: {backup: hooks/backup, maintenance: hooks/maintenance}

built_in:
  order: 1
  provides: {accounts: {}}
