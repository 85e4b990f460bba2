- name: adds a rule that is not there
  params: { chain: INPUT, protocol: tcp, destination_port: "80", jump: ACCEPT, comment: a rule }
  state: { asks: [{ match: " -C INPUT ", rc: 1 }] }
  expect:
    status: changed
    script: ["iptables -t filter -A INPUT -p tcp -j ACCEPT --destination-port 80 -m comment --comment 'a rule'"]
    result: { rule: "-p tcp -j ACCEPT --destination-port 80 -m comment --comment a rule", state: present }
- name: leaves a rule that is there
  params: { chain: INPUT, source: 10.0.0.0/8, jump: DROP }
  state: { asks: [{ match: "-C INPUT -s 10.0.0.0/8 -j DROP" }] }
  expect: { status: ok }
- name: inserts it at its place
  params: { chain: INPUT, jump: DROP, action: insert, rule_num: "2", wait: "5", ip_version: ipv6 }
  state: { asks: [{ match: " -C ", rc: 1 }] }
  expect: { status: changed, script: [ip6tables -w 5 -t filter -I INPUT 2 -j DROP] }
- name: removes it
  params: { chain: INPUT, jump: DROP, state: absent }
  state: { asks: [{ match: " -C " }] }
  expect: { status: changed, script: [-D INPUT -j DROP] }
- name: spells every kind of argument
  params: { table: mangle, chain: C, protocol: tcp, source: "!10.0.0.1", destination: 10.0.0.2, tcp_flags: { flags: [SYN, ACK], flags_set: SYN }, jump: LOG, log_prefix: "x: ", log_level: info, in_interface: eth0, out_interface: eth1, source_port: "1:9", syn: negate, ctstate: [NEW, RELATED], src_range: 10.0.0.1-10.0.0.9, match_set: "!bad", match_set_flags: src, limit: 5/min, limit_burst: "9", uid_owner: ada, match: [limit] }
  state: { asks: [{ match: " -C ", rc: 1 }] }
  expect: { status: changed, result: { rule: "-p tcp ! -s 10.0.0.1 -d 10.0.0.2 -m limit --tcp-flags SYN,ACK SYN -j LOG --log-prefix x:  --log-level info -i eth0 -o eth1 --source-port 1:9 ! --syn -m conntrack --ctstate NEW,RELATED -m iprange --src-range 10.0.0.1-10.0.0.9 -m set ! --match-set bad src --limit 5/min --limit-burst 9 -m owner --uid-owner ada" } }
- name: rejects and redirects
  params: { chain: INPUT, protocol: tcp, destination_ports: ["80", "443"], reject_with: tcp-reset }
  state: { asks: [{ match: " -C ", rc: 1 }] }
  expect: { status: changed, result: { rule: "-p tcp -j REJECT -m multiport --dports 80,443 --reject-with tcp-reset" } }
- name: sets a policy
  params: { chain: FORWARD, policy: DROP }
  state: { asks: [{ match: "-S FORWARD", stdout: "-P FORWARD ACCEPT\n" }] }
  expect: { status: changed, script: [-P FORWARD DROP] }
- name: leaves a policy
  params: { chain: FORWARD, policy: DROP }
  state: { asks: [{ match: "-S FORWARD", stdout: "-P FORWARD DROP\n" }] }
  expect: { status: ok }
- name: empties a chain, which no rule of this run outlives
  params: { chain: INPUT, jump: DROP }
  given: [{ iptables: { chain: INPUT, flush: true } }]
  state: { asks: [{ match: " -C " }] }
  expect: { status: changed }
- name: makes a chain of its own with a rule
  params: { chain: OWN, chain_management: true, jump: DROP }
  state: { asks: [{ match: "-S OWN", rc: 1 }] }
  expect: { status: changed, changes: [make the chain OWN, "add a rule to OWN: -j DROP"] }
- name: removes a chain
  params: { chain: OWN, chain_management: true, state: absent }
  state: { asks: [{ match: "-S OWN" }] }
  expect: { status: changed, script: [-X OWN] }
- name: refuses to empty and to set a policy at once
  params: { flush: true, policy: DROP }
  expect: { status: failed, message: "flush and policy exclude each other" }
- name: needs the program
  params: { chain: INPUT, jump: DROP }
  state: { programs: [] }
  expect: { status: failed, message: 'the host has no program iptables' }
