- name: unpacks what is not there
  params: { src: /srv/a.tgz, dest: /srv/d, remote_src: true, list_files: true }
  state: &new
    files: { /srv/a.tgz: { base64: H4sIAAAA }, /srv/d: { type: directory } }
    asks: [{ match: "tar --diff -C /srv/d -z --show-transformed-names -f /srv/a.tgz", stdout: "new\na\nsub/\nsub/b\n" }]
  expect:
    status: changed
    changes: [unpack /srv/a.tgz into /srv/d]
    result: { handler: TgzArchive, dest: /srv/d, src: /srv/a.tgz, files: [a, sub/, sub/b], state: directory }
    again: changed
- name: leaves what is there
  params: { src: /srv/a.tgz, dest: /srv/d, remote_src: true }
  state: &same
    files: { /srv/a.tgz: { base64: H4sIAAAA }, /srv/d/a: { content: x } }
    asks: [{ match: "tar --diff", stdout: "same\na\n" }]
  expect: { status: ok, result: { handler: TgzArchive }, lacks: [files, extract_results] }
- name: unpacks again what an earlier task would remove
  given: [{ file: { path: /srv/d/a, state: absent } }]
  params: { src: /srv/a.tgz, dest: /srv/d, remote_src: true }
  state: *same
  expect: { status: changed, again: unknown }
- name: does not know the members of a planned archive
  given: [{ unarchive: { src: /srv/a.tgz, dest: /srv/d, remote_src: true } }]
  params: { src: /srv/a.tgz, dest: /srv/d/sub, remote_src: true }
  state: *new
  expect: { status: unknown, message: unpacked from /srv/a.tgz }
- name: sets the mode of members that are there
  params: { src: /srv/a.tgz, dest: /srv/d, remote_src: true, mode: "0600" }
  state: *same
  expect: { status: changed, changes: [set attributes of /srv/d/a] }
- name: takes an archive of the controller by its content
  params: { src: a.tar.bz2, dest: /srv/d, exclude: [x, "y*"], extra_opts: [--strip-components=1] }
  controller: { a.tar.bz2: BZh91 }
  state:
    files: { /srv/d: { type: directory } }
    asks: [{ match: "base64 -d . tar --diff -C /srv/d -j --show-transformed-names --exclude=x '--exclude=y.' --strip-components=1 -f -", stdout: "new\na\n" }]
  expect: { status: changed, result: { handler: TarBzipArchive }, again: changed }
- name: sets the mode of members by the names that are left of them, and that of the folder
  params: { src: /srv/a.tgz, dest: /srv/d, remote_src: true, list_files: true, mode: "0600", extra_opts: [--strip-components=1] }
  state:
    files: { /srv/a.tgz: { base64: H4sIAAAA }, /srv/d/a: { content: x } }
    asks: [{ match: "grep -v -e '.tar: : Warning: '", stdout: "same\n/\na\n" }]
  expect:
    status: changed
    changes: [set attributes of /srv/d/a, set attributes of /srv/d]
    result: { files: ["", a] }
- name: is done when creates is there
  params: { src: a.tar, dest: /srv/d, creates: /srv/d }
  state: { files: { /srv/d: { type: directory } } }
  expect: { status: skipped, message: "skipped, since /srv/d exists" }
- name: needs the folder
  params: { src: a.tar, dest: /srv/none }
  controller: { a.tar: x }
  expect: { status: failed, message: dest '/srv/none' must be an existing dir }
- name: needs an archive
  params: { src: a.tar, dest: /srv }
  controller: { a.tar: no archive }
  expect: { status: failed, message: a.tar is not a supported tar or zip archive }
- name: needs the archive of the host
  params: { src: /srv/none.tgz, dest: /srv, remote_src: true }
  expect: { status: failed, message: Source '/srv/none.tgz' does not exist }
- name: refuses an address
  params: { src: "https://h/a.tgz", dest: /srv, remote_src: true }
  expect: { status: failed, message: "src cannot be an address: fetch https://h/a.tgz by get_url first" }
- name: takes only include or exclude
  params: { src: a.tar, dest: /srv, include: [a], exclude: [b] }
  expect: { status: failed, message: include and exclude are mutually exclusive }
- name: cannot compare a zip of the controller in check mode
  params: { src: a.zip, dest: /srv }
  controller: { a.zip: PKx }
  expect: { status: unknown, message: a zip file is compared when it is on the host }
- name: never names members outside the folder
  params: { src: /srv/a.tgz, dest: /srv/d, remote_src: true, list_files: true, mode: "0600" }
  state:
    files: { /srv/a.tgz: { base64: H4sIAAAA }, /srv/d/a: { content: x }, /srv/evil: { content: x } }
    asks: [{ match: "tar --diff", stdout: "same\na\n../evil\nx/../../evil\n" }]
  expect: { status: changed, changes: [set attributes of /srv/d/a], result: { files: [a] } }
