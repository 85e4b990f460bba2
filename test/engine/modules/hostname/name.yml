- name: names the machine by systemd
  params: { name: n1.example.org }
  state: { asks: [{ match: uname -n, stdout: "old\nold\n/usr/bin/hostnamectl\n" }] }
  expect:
    status: changed
    script: [hostnamectl set-hostname -- n1.example.org]
    facts: { ansible_hostname: n1, ansible_fqdn: n1.example.org, ansible_domain: example.org }
    diffs: [{ before: "hostname = old\n", after: "hostname = n1.example.org\n" }]
- name: names it by its file where there is no systemd
  params: { name: n1 }
  state: { asks: [{ match: uname -n, rc: 1, stdout: "old\nold\n" }] }
  expect: { status: changed, script: ["> /etc/hostname && hostname -- n1"] }
- name: leaves a name that is right, now and at boot
  params: { name: n1, use: systemd }
  state: { asks: [{ match: uname -n, stdout: "n1\nn1\n/usr/bin/hostnamectl\n" }] }
  expect: { status: ok, result: { name: n1 } }
- name: sees that the next boot would bring another
  params: { name: n1 }
  state: { asks: [{ match: uname -n, stdout: "n1\nold\n/usr/bin/hostnamectl\n" }] }
  expect: { status: changed }
- name: refuses what is no name
  params: { name: "a b" }
  expect: { status: failed, message: /not a valid hostname/ }
