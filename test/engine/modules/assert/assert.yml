- name: passes when all conditions hold
  params: { that: [port > 1, name == 'web'] }
  vars: { port: 80, name: web }
  expect: { status: ok, result: { msg: All assertions passed } }
- name: takes one condition
  params: { that: port == 80 }
  vars: { port: 80 }
  expect: { status: ok }
- name: names the condition that does not hold
  params: { that: [port > 1, name == 'db'] }
  vars: { port: 80, name: web }
  expect:
    {
      status: failed,
      message: Assertion failed,
      result: { assertion: name == 'db', evaluated_to: false },
    }
- name: says what it is told to say
  params: { that: port > 100, fail_msg: "{{ port }} is low" }
  vars: { port: 80 }
  expect: { status: failed, message: 80 is low }
- name: takes msg for fail_msg
  params: { that: "false", msg: no good }
  expect: { status: failed, message: no good }
- name: says what it is told when all is well
  params: { that: "true", success_msg: fine }
  expect: { status: ok, result: { msg: fine } }
- name: cannot judge what is unknown
  params: { that: key == 'x' }
  vars: { key: "<unknown>" }
  expect: { status: unknown }
- name: takes a boolean
  params: { that: [true, false] }
  expect: { status: failed, result: { assertion: false } }
- name: needs a condition
  params: { fail_msg: x }
  expect: { status: refused, message: assert needs the argument that }
