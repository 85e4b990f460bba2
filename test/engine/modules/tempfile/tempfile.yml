- name: makes a file
  params: {}
  state: { files: { /tmp/ansible.1: { mode: "0600" } } }
  answers: [{ stdout: "/tmp/ansible.1\n" }]
  expect:
    status: changed
    script: ['mktemp -p "${TMPDIR:-/tmp}" -- ansible.XXXXXXXX']
    result: { path: /tmp/ansible.1, mode: "0600", state: file }
    again: changed
- name: makes a folder with a name of its own
  params: { state: directory, path: /srv, prefix: "a b", suffix: ".d'" }
  expect:
    status: changed
    script: ["mktemp -d -p /srv --suffix='.d'\\''' -- 'a bXXXXXXXX'"]
    result: { path: "<unknown", state: directory }
    again: changed
- name: needs its folder
  params: { path: /none }
  expect: { status: failed, message: there is no folder /none }
- name: keeps to its folder
  params: { suffix: /../x }
  expect: { status: failed, message: prefix and suffix must not contain a slash }
