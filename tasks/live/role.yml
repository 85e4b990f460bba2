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

built_in:
  help: {Live clusters: [live]}
  provides:
    live:
      setting: live_until
      loaders: -netboot.tar
      # A PC that restarts has lost its key, so a node that stays down is replaced and forgotten.
      forget_after_s: 180
      vars:
        shared_replace_after: 1m
        kubernetes_replace_after: 1m
        monitoring_replace_after: 1m
        slurm_tmp_disk: /srv/scratch
