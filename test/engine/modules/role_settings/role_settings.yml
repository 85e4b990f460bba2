- name: takes from another declaration only what the role reads
  params: { role: web, others: [lib] }
  vars: { wait: 2h, theirs: wrong }
  controller:
    meta/argument_specs.yml: "argument_specs: {main: {options: {port: {type: int, default: 80}}}}"
    lib/meta/argument_specs.yml: |
      argument_specs:
        main:
          options:
            wait: {type: int, context: {unit: minutes, read_by: [web]}}
            theirs: {type: int}
  expect: { status: ok, facts: { role_settings: { port: 80, wait: 120 } } }
- name: names a wrong value that an alias gives
  vars: { p: http }
  controller:
    meta/argument_specs.yml: "argument_specs: {main: {options: {port: {type: int, aliases: [p]}}}}"
  expect: { status: failed, message: 'port takes a whole number, not "http"' }
