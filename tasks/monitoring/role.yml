name: monitoring
version: 1.0.0
receipts: true
selftest: {rows: [monitoring]}
remove: remove.yml
controller: run
servers: {sizes: [1, 2], replace_after: 10m}
secrets:
  alerts: {rotate: on-revoke}

commands:
  monitoring:
    about: "Use and alerts of the last week: history, alerts, test"
    usage: "[action]"
    actions:
      history: the use of CPUs and memory, and the numbers of nodes and jobs
      alerts: list the alerts that are firing
      test: send a test alert to the configured mail addresses and webhook
    options: {--json: "history, alerts: print JSON"}
    examples: [alerts, history --json]

built_in:
  help: {Backups and alerts: [monitoring]}
