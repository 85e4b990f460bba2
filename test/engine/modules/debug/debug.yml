- name: says hello when told nothing
  params: {}
  expect: { status: ok, result: { msg: Hello world! } }
- name: prints a message
  params: { msg: "port {{ port }}" }
  vars: { port: 80 }
  expect: { status: ok, result: { msg: port 80 } }
- name: keeps the type of a message
  params: { msg: "{{ ports }}" }
  vars: { ports: [1, 2] }
  expect: { status: ok, result: { msg: [1, 2] } }
- name: prints the value of a variable
  params: { var: ports }
  vars: { ports: [1, 2] }
  expect: { status: ok, result: { ports: [1, 2] } }
- name: prints the value of an expression
  params: { var: ports | length }
  vars: { ports: [1, 2] }
  expect: { status: ok, result: { ports | length: 2 } }
- name: tells that a variable is not there
  params: { var: none_here }
  expect: { status: ok, result: { none_here: VARIABLE IS NOT DEFINED! } }
- name: is silent below its verbosity
  params: { msg: x, verbosity: 2 }
  expect: { status: skipped, message: Verbosity threshold not met. }
- name: speaks at its verbosity
  params: { msg: x, verbosity: 2 }
  verbosity: 2
  expect: { status: ok, result: { msg: x } }
- name: prints what is unknown as unknown
  params: { msg: "<unknown>" }
  expect: { status: ok, result: { msg: "<unknown" } }
- name: refuses a message together with a variable
  params: { msg: x, var: y }
  expect: { status: failed, message: msg and var exclude each other }
