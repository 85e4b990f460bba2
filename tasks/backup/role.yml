name: backup
version: 1.0.0
receipts: true
opt_in: true
controller: run
remove: remove.yml
hooks: {maintenance: hooks/maintenance, sleep: hooks/sleep}
secrets:
  peers: {rotate: on-revoke}

commands:
  backup:
    about: "Back up and restore: setup, now, list, restore, check, recover"
    bundled: operator
    waits: true
    usage: "[action] [what]"
    actions:
      setup TARGET: back up to NODE:/FOLDER, sftp://USER@HOST/FOLDER or s3:https://HOST/BUCKET
      now: make a backup
      list [FOLDER]: list the backups, or what one has in a folder
      restore PATH: restore a file or a folder; users restore from their own home
      check: read all of the stored data, verify it, and test a restore
      recover FILE: restore the whole cluster on new machines, with its recovery file
    options:
      --at <when>: "list, restore, recover: a backup's id, a day (2026-12-24), or yesterday (default: the newest)"
      --to <path>: "restore: restore it under this name"
      --overwrite: "restore: replace files that exist"
      --out <file>: "setup: where to write the recovery file (recovery.json beside the operator key)"
      --ssh-key <file>: "setup, recover: for SFTP, a private key without a passphrase"
      --known-hosts <file>: "setup, recover: for SFTP, where the server's key is (~/.ssh/known_hosts)"
      --credentials <file>: "setup, recover: for S3, a file with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
      --target <target>: "recover: where the backup is now, if it has moved"
      --force: "setup, recover: go on although the target has backups, or the cluster has users"
      --json: "list: print JSON"
    examples:
      - setup node2:/mnt/usb/backup
      - restore thesis.tex --at yesterday --to thesis-old.tex
