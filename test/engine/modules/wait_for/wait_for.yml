- name: is not waited for in check mode
  params: { port: 22 }
  expect: { status: unknown, run: { script: "/dev.tcp/" } }
- name: tells how long it took
  params: { port: 22, timeout: 5 }
  answers: [{ stdout: "3\n" }]
  expect: { status: ok, result: { elapsed: 3, port: 22, state: started } }
- name: fails when the time is over
  params: { port: 22, timeout: 5 }
  answers: [{ rc: 1, stdout: "5\n" }]
  expect: { status: failed, message: Timeout when waiting for 127.0.0.1:22, result: { elapsed: 5 } }
- name: says what it is told to say when the time is over
  params: { path: /srv/a, msg: no file }
  answers: [{ rc: 1, stdout: "5\n" }]
  expect: { status: failed, message: no file }
- name: names the file that did not come
  params: { path: /srv/a }
  answers: [{ rc: 1 }]
  expect: { status: failed, message: Timeout when waiting for file /srv/a }
- name: names the text that did not come
  params: { path: /srv/a, search_regex: ready, timeout: 3 }
  state: { asks: [{ match: sha1sum, stdout: "=starting" }] }
  answers: [{ stdout: "0\n" }]
  expect:
    status: failed
    message: Timeout when waiting for search string ready in /srv/a
    result: { elapsed: 3 }
- name: ignores the text when it waits for a file to go
  params: { path: /srv/a, state: absent, search_regex: ready }
  expect: { status: unknown, run: { script: '/! { \[ -e /srv/a \]/' } }
- name: adds the delay to a plain wait
  params: { timeout: 2, delay: 3 }
  expect: { status: unknown, run: { script: /sleep 5/ } }
- name: waits for a file to go
  params: { path: /srv/a, state: absent }
  expect: { status: unknown, run: { script: '/! { \[ -e /srv/a \]/' } }
- name: refuses a port and a path
  params: { port: 22, path: /srv/a }
  expect: { status: failed, message: port and path parameter can not both be passed to wait_for }
- name: counts connections for drained
  params: { port: 22, state: drained, exclude_hosts: 10.0.0.1 }
  answers: [{ stdout: "3\n" }]
  expect: { status: ok, result: { elapsed: 3 }, run: { script: "/P=0016 -v S=01,04,05,03,02,06 -v X=0100000A/" } }
- name: drains ports only
  params: { path: /x, state: drained }
  expect: { status: failed, message: state drained needs a port }
- name: only passes time when told nothing to wait for
  params: { timeout: 2 }
  expect: { status: unknown, run: { script: /sleep 2/ } }
- name: refuses a state that does not exist
  params: { port: 22, state: up }
  expect: { status: refused, message: state of wait_for cannot be "up" }
