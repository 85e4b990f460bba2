- name: puts fragments together by name
  params: { src: /etc/d, dest: /etc/out }
  state: &parts
    files: { /etc/d/2: { content: "two\n" }, /etc/d/1: { content: one }, /etc/d/.h: { content: "hid\n" }, /etc/d/sub/x: { content: no } }
  expect:
    { status: changed, result: { msg: OK, dest: /etc/out }, after: { files: { /etc/out: { content: "hid\none\ntwo\n" } } } }
- name: leaves a file that is as wanted
  params: { src: /etc/d, dest: /etc/out }
  state: { files: { /etc/d/1: { content: one }, /etc/out: { content: one } } }
  expect: { status: ok }
- name: leaves hidden names out and puts a line between
  params: { src: /etc/d, dest: /etc/out, ignore_hidden: true, delimiter: '--\n' }
  state: *parts
  expect: { status: changed, after: { files: { /etc/out: { content: "one\n--\ntwo\n" } } } }
- name: ends the line between
  params: { src: /etc/d, dest: /etc/out, ignore_hidden: true, delimiter: "--" }
  state: *parts
  expect: { status: changed, after: { files: { /etc/out: { content: "one\n--\ntwo\n" } } } }
- name: takes names that match
  params: { src: /etc/d, dest: /etc/out, regexp: ^2, mode: "0600" }
  state: *parts
  expect: { status: changed, after: { files: { /etc/out: { content: "two\n", mode: "0600" } } } }
- name: takes fragments of the controller
  params: { src: parts, dest: /etc/out, remote_src: false }
  controller: { parts/1: one, parts/2: two }
  expect: { status: changed, after: { files: { /etc/out: { content: "one\ntwo" } } } }
- name: needs the folder
  params: { src: /etc/none, dest: /etc/out }
  expect: { status: failed, message: Source (/etc/none) does not exist }
- name: returns its diff as a dict
  params: { src: /srv/parts, dest: /srv/whole }
  state: { files: { /srv/parts/1: { content: new }, /srv/whole: { content: old } } }
  expect: { status: changed, result: { diff: { before: old, after: new } } }
