name: address
version: 1.0.0
receipts: true
remove: remove.yml
after: [kubernetes]
controller: run
lan_ports: [222/tcp, 5353/udp]
secrets:
  host_key: {rotate: on-revoke}

leader_units: [cluster-os-lan-address.service]
leader_ready: leader-ready
failover_after: 10s

commands:
  address:
    about: "Show the cluster's name and links, and what to ask the site's IT desk for"
    bundled: operator

built_in:
  help: {Address and certificate: [address]}
  comes_with: kubernetes
  provides:
    address: {command: address, name: hub_name, ip: lan_address}
