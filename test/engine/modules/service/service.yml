- name: starts a service that is stopped
  params: { name: cron, state: started }
  state: { units: { cron: { active: inactive } } }
  expect:
    {
      status: changed,
      changes: [systemctl start -- cron],
      result: { name: cron, state: started },
      after: { units: { cron: { active: active } } },
    }
- name: leaves a service that runs
  params: { name: cron, state: started }
  state: { units: { cron: { active: active } } }
  expect: { status: ok, changes: [] }
- name: stops a service that runs
  params: { name: cron, state: stopped }
  state: { units: { cron: { active: active } } }
  expect:
    {
      status: changed,
      changes: [systemctl stop -- cron],
      after: { units: { cron: { active: inactive } } },
    }
- name: always restarts
  params: { name: cron, state: restarted }
  state: { units: { cron: { active: active } } }
  expect: { status: changed, again: changed, changes: [systemctl restart -- cron] }
- name: reloads a service that runs
  params: { name: cron, state: reloaded }
  state: { units: { cron: { active: active } } }
  expect: { status: changed, again: changed, changes: [systemctl reload -- cron] }
- name: starts instead of reloading what does not run
  params: { name: cron, state: reloaded }
  state: { units: { cron: { active: inactive } } }
  expect: { status: changed, again: changed, changes: [systemctl start -- cron] }
- name: enables and starts
  params: { name: cron, state: started, enabled: true }
  state: { units: { cron: { active: inactive, enabled: disabled } } }
  expect:
    {
      status: changed,
      changes: [systemctl enable -- cron, systemctl start -- cron],
      result: { enabled: true },
    }
- name: fails for a service that is not there
  params: { name: none, state: started }
  expect: { status: failed, message: "Could not find the requested service none: host" }
- name: refuses a host that systemd did not start
  params: { name: cron, state: started }
  state: { asks: [{ match: run/systemd/system, rc: 1 }] }
  expect: { status: failed, message: memory was not started by systemd }
- name: only looks when told nothing to do
  params: { name: cron }
  state: { units: { cron: {} } }
  expect: { status: ok, changes: [] }
