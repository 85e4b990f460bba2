name: netboot
version: 1.0.0
receipts: true
opt_in: true
lan_ports: [67/udp, 69/udp, 4011/udp, 651/tcp, 651/udp]

commands:
  netboot:
    about: "Add machines from the ready stick or the network: start, list, accept, stop"
    bundled: operator
    usage: "[action] [...what]"
    actions:
      start [IMAGE]: let machines ask one node to join; with an image, it also boots them
      list: list the machines that have asked
      accept FINGERPRINT...: let these machines install and join
      stop: stop serving now
    options:
      --node <name>: the node that serves (the one that this command works through)
      --for <time>: "start: how long to serve, up to 24h (2h)"
      --address <ipv4>: "start: the node's address in the machines' network, if it has several"
      --env <file>: "start: a packed environment for all nodes; may be repeated"
      --all: "accept: every machine that waits and has one blank disk"
      --erase-disk <serial>: "accept: install on this disk even if it has data; may be repeated"
      --force: "start, accept, stop: accept a machine that must ask for its disk; interrupt installations"
      --ssh-key <file>: "accept: public SSH keys that may log in as root"
      --no-coordinate: "accept: the machines never vote or lead"
      --json: "list: print JSON"
    examples:
      - start cluster-os-1.1.0-debian13-amd64.img.zst --for 1h
      - accept 3fa9-1c07-b2e4-88d0

built_in:
  help: {Network boot: [netboot]}
