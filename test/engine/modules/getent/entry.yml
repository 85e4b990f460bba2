- name: reads an entry
  params: { database: passwd, key: ops }
  state: { users: { ops: { uid: 7 } }, asks: [{ match: getent -- passwd ops, stdout: "ops:x:7:7:a b:/home/ops:/bin/sh\n" }] }
  expect: { status: ok, facts: { getent_passwd: { ops: [x, "7", "7", a b, /home/ops, /bin/sh] } } }
- name: gathers the lines of one key
  params: { database: ahosts, key: localhost, service: files }
  state: { asks: [{ match: getent -s files -- ahosts localhost, stdout: "127.0.0.1 STREAM localhost\n127.0.0.1 DGRAM\n127.0.0.1 RAW\n::1 RAW\n" }] }
  expect: { status: ok, facts: { getent_ahosts: { 127.0.0.1: [[STREAM, localhost], [DGRAM], [RAW]], "::1": [RAW] } } }
- name: fails for an entry that there is not
  params: { database: services, key: x }
  state: { asks: [{ match: getent, rc: 2 }] }
  expect: { status: failed, message: the database has no such entry }
- name: tells nothing of an entry that may be missing
  params: { database: services, key: x, fail_key: false }
  state: { asks: [{ match: getent, rc: 2 }] }
  expect: { status: ok, facts: { getent_services: { x: null } } }
- name: does not know the numbers of a planned account
  params: { database: passwd, key: ada }
  given: [{ user: { name: ada } }]
  state: { asks: [{ match: getent, rc: 2 }] }
  expect: { status: ok, facts: { getent_passwd: { ada: "<unknown" } } }
- name: finds no account that this run removes
  params: { database: passwd, key: ada }
  given: [{ user: { name: ada, state: absent } }]
  state: { users: { ada: {} }, asks: [{ match: getent, stdout: "ada:x:1:1::/:/bin/sh\n" }] }
  expect: { status: failed, message: the database has no such entry }
