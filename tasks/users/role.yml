name: users
version: 1.0.0
receipts: true
early: true
users: controller
controller: run
secrets:
  peers: {rotate: on-revoke}
hooks: {backup: hooks/backup, maintenance: hooks/maintenance}

commands:
  folder:
    about: Share a private folder with other users
    usage: "[action] [name] [...users]"
    actions:
      share NAME USER...: make a folder, or invite more users to it
      join NAME: accept an invitation
      list: list your folders and invitations
      unshare NAME USER...: take it away from these users
      leave NAME: give up your own access
    options: {--yes: "unshare, leave: do not ask"}
    examples: [share paper other]

built_in:
  order: 1
  provides: {accounts: {ssh_passwords: users_ssh_password_groups}}
