name: live
version: 1.0.0
receipts: true
opt_in: true
# Its controller applies the stick's configuration, which has the first user.
early: true
# A PC that is cut off keeps its end time too.
scope: node
after: [backup]
controller: run
hooks: {maintenance: hooks/maintenance}

commands:
  live:
    about: "A cluster that runs from memory: prepare"
    bundled: operator
    usage: "[action]"
    actions:
      prepare: sign the first configuration, for usb --live --config
    options:
      --out <file>: write it there
      --until <time>: "all PCs restart then: 18:00, or '2027-01-31 18:00'"
      --timezone <zone>: the nodes' time zone (UTC)
      --user <name>: the first user
      --ssh-key <file>: that user's public SSH keys
      --ask-user-password: ask for that user's password
      --user-password-file <file>: file with that password
      --force: replace the file
    examples:
      - prepare --out first.yml --user ada --ask-user-password --until 18:00 --timezone Europe/Berlin
