- name: writes below the folder and the host's name
  params: { src: /etc/f, dest: got }
  vars: { inventory_hostname: h1 }
  state: &file { files: { /etc/f: { content: "x\n" } } }
  answers: []
  expect:
    status: changed
    result: { dest: got/h1/etc/f, checksum: 6fcf9dfbd479ed82697fee719b9f8c610a11ff2a, remote_md5sum: null }
- name: writes nothing in check mode
  params: { src: /etc/f, dest: got }
  vars: { inventory_hostname: h1 }
  state: *file
  expect: { status: changed, changes: [], again: changed }
- name: leaves a file that is the same
  params: { src: /etc/f, dest: got }
  vars: { inventory_hostname: h1 }
  controller: { got/h1/etc/f: "x\n" }
  state: *file
  expect: { status: ok, result: { dest: got/h1/etc/f, file: /etc/f } }
- name: takes dest for the file with flat
  params: { src: /etc/f, dest: got/it, flat: true }
  state: *file
  expect: { status: changed, result: { dest: got/it }, again: changed }
- name: takes dest with a slash for the folder with flat
  params: { src: /etc/f, dest: got/, flat: true }
  state: *file
  expect: { status: changed, result: { dest: got/f }, again: changed }
- name: cuts steps out of the folder from the host's path
  params: { src: /../../etc/../etc/f, dest: got }
  vars: { inventory_hostname: h1 }
  state: *file
  expect: { status: changed, result: { dest: got/h1/etc/f }, again: changed }
- name: fails when the file is missing
  params: { src: /etc/none, dest: got }
  expect: { status: failed, message: the remote file does not exist }
- name: goes on when the file may be missing
  params: { src: /etc/none, dest: got, fail_on_missing: false }
  expect: { status: ok, result: { msg: "the remote file does not exist, not transferring, ignored", file: /etc/none } }
- name: fetches no folder
  params: { src: /etc, dest: got }
  expect: { status: failed, message: "remote file is a directory, fetch cannot work on directories" }
- name: does not know what a planned command will leave
  given: [{ copy: { content: new, dest: /etc/f } }]
  params: { src: /etc/f, dest: got/, flat: true }
  expect: { status: changed, result: { checksum: c2a6b03f190dfb2b4aa91f8af8d477a9bc3401dc }, again: changed }
