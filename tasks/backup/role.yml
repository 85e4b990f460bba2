name: backup
version: 1.0.0
receipts: true
controller: run
remove: remove.yml
hooks: {maintenance: hooks/maintenance, sleep: hooks/sleep}
secrets:
  peers: {rotate: on-revoke}
after_revoke:
  - about: the key for the backups' SFTP server; add a new one there, and delete the old one
    command: cluster-os backup setup TARGET --ssh-key FILE
    secrets: [ssh_key, known_hosts]
  - about: the credentials for the backups' S3 server; create new ones there, and delete the old ones
    command: cluster-os backup setup TARGET --credentials FILE
    secrets: [s3_key_id, s3_secret]
  - about: the backups' password; if they were on that node, first run backup setup with a new target
    command: cluster-os backup rotate-password
    secrets: [password]

commands:
  backup:
    about: "Back up and restore: setup, now, list, restore, check, recover, purge, rotate-password"
    bundled: operator
    waits: true
    usage: "[action] [what]"
    actions:
      setup TARGET: back up to NODE:/FOLDER, sftp://USER@HOST/FOLDER or s3:https://HOST/BUCKET
      now: make a backup
      list [FOLDER]: list the backups, or else the hourly versions, or what one has in a folder
      restore PATH: restore a file or a folder; users restore from their own home
      check: read all of the stored data, verify it, and test a restore
      recover FILE: restore the whole cluster on new machines, with its recovery file
      purge: take purged users' homes out of the versions; user purge does this
      rotate-password: give the backups a new password, and write a new recovery file
    options:
      --at <when>: "list, restore, recover: an id, a day (2026-12-24, yesterday) or a time (14:00) (default: the newest)"
      --versions: "now, list, restore: the hourly versions, in place of the backups"
      --to <path>: "restore: restore it under this name"
      --overwrite: "restore: replace files that exist"
      --out <file>: "setup, rotate-password: where to write the recovery file (recovery.json beside the operator key)"
      --ssh-key <file>: "setup, recover: for SFTP, a private key without a passphrase"
      --known-hosts <file>: "setup, recover: for SFTP, where the server's key is (~/.ssh/known_hosts)"
      --credentials <file>: "setup, recover: for S3, a file with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
      --target <target>: "recover: where the backup is now, if it has moved"
      --force: "setup, recover: go on although the target has backups, or the cluster has users"
      --json: "list: print JSON"
    examples:
      - setup node2:/mnt/usb/backup
      - restore thesis.tex --at yesterday --to thesis-old.tex

built_in:
  comes_with: shared
  provides: {versions: {command: backup purge}}
  help: {Backups and alerts: [backup]}
