- name: tells services, with those that the run starts
  params: {}
  given: [{ service: { name: chrony, state: started, enabled: true } }]
  state:
    units: { chrony: { active: inactive } }
    asks:
      - { match: "service --status-all", stdout: " [ + ]  cron\n [ - ]  dbus\n" }
      - { match: "systemctl list-units", stdout: "ssh.service loaded active running OpenBSD\nx.service not-found inactive dead x\noneshot.service loaded active exited y\n==\nssh.service enabled enabled\nx.service enabled -\nquiet.service static -\ngetty@.service enabled enabled\n" }
      - { match: "systemctl show -p Id,ActiveState -- quiet.service", stdout: "Id=quiet.service\nActiveState=inactive\n" }
  expect:
    status: ok
    facts:
      services:
        ssh.service: { name: ssh.service, state: running, status: enabled, source: systemd }
        x.service: { state: stopped, status: not-found }
        quiet.service: { state: inactive, status: static }
        getty@.service: { state: unknown, status: enabled }
        cron: { state: running, source: sysv }
        dbus: { state: stopped }
        chrony.service: { state: running, status: enabled }
- name: says when there is nothing that manages services
  params: {}
  state: { asks: [{ match: ., stdout: "" }] }
  expect: { status: failed, message: no services were found }
