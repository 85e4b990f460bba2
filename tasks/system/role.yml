name: system
version: 1.0.0
receipts: true
# The other roles install packages through its proxy.
early: true
controller: run
remove: remove.yml
# chrony, which answers mesh addresses only.
lan_ports: [123/udp]
hooks: {maintenance: hooks/maintenance, sleep: hooks/sleep}
secrets:
  peers: {rotate: on-revoke}

commands:
  disk:
    about: "The nodes' disks: list, add"
    bundled: operator
    usage: "[action] [node] [device]"
    actions:
      list [NODE]: list the disks of all nodes, or of one
      add NODE DEVICE: format a blank disk, and move a folder of the node to it
    options:
      --for <use>: "add: shared for the node's copy of /shared, or scratch for jobs' temporary files"
      --erase <serial>: "add: format a disk that has data, if it has this serial number"
      --force: "add: go on although a service stops meanwhile, or the disk to replace is missing"
      --check: "add: only say what would happen"
      --json: "list: print JSON"
    examples: [list, add node2 /dev/sdb --for shared]

built_in:
  log_units: [chrony]
  provides:
    updates: {}
    awake: {}
    timezone: {setting: system_timezone}
