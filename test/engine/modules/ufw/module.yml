- name: adds a rule before it enables the firewall
  params: { rule: allow, port: 22, proto: tcp, state: enabled, policy: deny }
  state:
    files: { /etc/default/ufw: { content: "DEFAULT_INPUT_POLICY=\"ACCEPT\"\n" } }
    asks:
      - &program { match: command -v, stdout: "/usr/sbin/ufw\n" }
      - { match: user.rules, stdout: "" }
      - &tried { match: dry-run, stdout: "### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in\nRules updated\n" }
      - { match: ufw status, stdout: "Status: inactive\n" }
  expect: { status: changed, changes: [ufw default deny incoming, ufw allow from any to any port 22 proto tcp, ufw --force enable] }
- name: leaves a rule that is there
  params: { rule: allow, port: 22, proto: tcp }
  state: { asks: [*program, { match: user.rules, stdout: "### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in\n" }, *tried] }
  expect: { status: ok }
- name: reports what ufw refuses
  params: { rule: allow, port: x }
  state: { asks: [*program, { match: user.rules, stdout: "" }, { match: dry-run, rc: 1, stderr: "ERROR: Bad port\n" }] }
  expect: { status: failed, message: "ERROR: Bad port" }
- name: deletes no rule that is not there
  params: { rule: allow, port: 22, proto: tcp, delete: true }
  state: { asks: [*program, { match: user.rules, stdout: "" }, *tried] }
  expect: { status: ok }
- name: deletes a rule whatever its comment
  params: { rule: allow, port: 22, proto: tcp, delete: true }
  state: { asks: [*program, { match: user.rules, stdout: "### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in comment=78\n" }, *tried] }
  expect: { status: changed, changes: [ufw delete allow from any to any port 22 proto tcp] }
