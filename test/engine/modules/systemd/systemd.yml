- name: starts a unit that is stopped
  params: { name: cos0.service, state: started }
  state: { units: { cos0: { active: inactive } } }
  expect: { status: changed, changes: [systemctl start -- cos0.service] }
- name: leaves a unit that runs and is enabled
  params: { name: cos0, state: started, enabled: true }
  state: { units: { cos0: { active: active, enabled: enabled } } }
  expect: { status: ok, result: { status: { ActiveState: active, UnitFileState: enabled } } }
- name: disables and stops
  params: { name: cos0, state: stopped, enabled: false }
  state: { units: { cos0: { active: active, enabled: enabled } } }
  expect:
    {
      status: changed,
      changes: [systemctl disable -- cos0, systemctl stop -- cos0],
      diffs: [{ before: "enabled: true\nstate: started\n", after: "enabled: false\nstate: stopped\n" }],
      after: { units: { cos0: { enabled: disabled, active: inactive } } },
    }
- name: leaves a static unit enabled
  params: { name: cos0, enabled: true }
  state: { units: { cos0: { enabled: static } } }
  expect: { status: ok }
- name: enables for good a unit that is enabled until the next boot
  params: { name: cos0, enabled: true }
  state: { units: { cos0: { enabled: enabled-runtime } } }
  expect: { status: changed, changes: [systemctl enable -- cos0] }
- name: enables a unit that only enables others, if they have no links
  params: { name: cos0, enabled: true }
  state: { units: { cos0: { enabled: indirect } }, asks: [{ match: is-enabled, stdout: "indirect\n" }] }
  expect: { status: changed, changes: [systemctl enable -- cos0] }
- name: leaves such a unit once they have links
  params: { name: cos0, enabled: true }
  state:
    units: { cos0: { enabled: indirect } }
    asks: [{ match: is-enabled, stdout: "indirect\n  /etc/systemd/system/sockets.target.wants/cos0.socket\n" }]
  expect: { status: ok }
- name: masks a unit
  params: { name: cos0, masked: true }
  state: { units: { cos0: { enabled: disabled } } }
  expect: { status: changed, changes: [systemctl mask -- cos0] }
- name: leaves a masked unit masked
  params: { name: cos0, masked: true }
  state: { units: { cos0: { load: masked, enabled: masked } } }
  expect: { status: ok }
- name: unmasks a unit
  params: { name: cos0, masked: false }
  state: { units: { cos0: { load: masked, enabled: masked } } }
  expect: { status: changed, changes: [systemctl unmask -- cos0] }
- name: reads unit files again without a change
  params: { daemon_reload: true }
  expect: { status: ok, changes: [systemctl daemon-reload] }
- name: reads unit files again before it starts
  params: { name: cos0, state: started, daemon_reload: true }
  state: { units: { cos0: { active: inactive } } }
  expect:
    { status: changed, changes: [systemctl daemon-reload, systemctl start -- cos0], again: ok }
- name: does not wait when told so
  params: { name: cos0, state: started, no_block: true }
  state: { units: { cos0: { active: inactive } } }
  expect: { status: changed, changes: [systemctl start --no-block -- cos0] }
- name: leaves a unit that is just starting
  params: { name: cos0, state: started }
  state: { units: { cos0: { active: activating } } }
  expect: { status: ok }
- name: starts a unit that failed
  params: { name: cos0, state: started }
  state: { units: { cos0: { active: failed } } }
  expect: { status: changed }
- name: stops nothing that failed
  params: { name: cos0, state: stopped }
  state: { units: { cos0: { active: failed } } }
  expect: { status: ok }
- name: knows a unit whose file the same run writes
  params: { name: mine, state: started, enabled: true, daemon_reload: true }
  given:
    [
      {
        copy:
          {
            content: "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n",
            dest: /etc/systemd/system/mine.service,
          },
      },
    ]
  expect:
    {
      status: changed,
      changes: [systemctl enable -- mine, systemctl start -- mine],
    }
- name: knows that a unit without [Install] is static
  params: { name: mine, enabled: true }
  given:
    [
      {
        copy:
          { content: "[Service]\nExecStart=/bin/true\n", dest: /etc/systemd/system/mine.service },
      },
    ]
  expect: { status: ok }
- name: does not know a unit that a planned package brings
  params: { name: chrony, state: started }
  state: { candidates: { chrony: "4.6" } }
  given: [{ apt: { name: chrony } }]
  expect: { status: unknown, message: /may come with the package chrony/ }
- name: fails for a unit that is not there
  params: { name: none, state: started }
  expect: { status: failed, message: "Could not find the requested service none: host" }
- name: needs a name for a state
  params: { state: started }
  expect: { status: failed, message: "name is required with state, enabled or masked" }
- name: refuses units of users
  params: { name: a, state: started, scope: user }
  expect: { status: failed, message: "scope user is not supported; use system" }
- name: takes the other names of its arguments
  params: { unit: cos0, daemon-reload: true, state: started }
  state: { units: { cos0: { active: active } } }
  expect: { status: ok }
