- name: makes a link
  params: { src: /etc/motd, dest: /srv/link, state: link }
  state: { files: { /etc/motd: { content: x } } }
  expect:
    status: changed
    changes: [link /srv/link to /etc/motd]
    result: { dest: /srv/link, src: /etc/motd }
    after: { files: { /srv/link: { type: link, target: /etc/motd } } }
- name: makes a link with a relative target
  params: { src: motd, dest: /etc/link, state: link }
  state: { files: { /etc/motd: { content: x } } }
  expect: { status: changed, after: { files: { /etc/link: { target: motd } } } }
- name: leaves a link that points there
  params: { src: /etc/motd, dest: /srv/link, state: link }
  state: { files: { /srv/link: { target: /etc/motd }, /etc/motd: { content: x } } }
  expect: { status: ok, result: { dest: /srv/link, src: /etc/motd } }
- name: turns a link that points elsewhere
  params: { src: /etc/motd, dest: /srv/link, state: link }
  state: { files: { /srv/link: { target: /etc/issue }, /etc/motd: { content: x } } }
  expect: { status: changed, after: { files: { /srv/link: { target: /etc/motd } } } }
- name: fails for a target that is missing
  params: { src: /etc/none, dest: /srv/link, state: link }
  expect: { status: failed, message: /src file does not exist/ }
- name: with force makes a link to a missing target
  params: { src: /etc/none, dest: /srv/link, state: link, force: true }
  expect: { status: changed, after: { files: { /srv/link: { target: /etc/none } } } }
- name: refuses to replace a file by a link
  params: { src: /etc/motd, dest: /srv/a, state: link }
  state: { files: { /srv/a: { content: x }, /etc/motd: { content: x } } }
  expect: { status: failed, message: /refusing to convert from file to symlink for \/srv\/a/ }
- name: with force replaces a file by a link
  params: { src: /etc/motd, dest: /srv/a, state: link, force: true }
  state: { files: { /srv/a: { content: x }, /etc/motd: { content: x } } }
  expect: { status: changed, after: { files: { /srv/a: { type: link } } } }
- name: refuses to replace a folder that is not empty
  params: { src: /etc/motd, dest: /srv/a, state: link, force: true }
  state: { files: { /srv/a/b: { content: x }, /etc/motd: { content: x } } }
  expect: { status: failed, message: "the directory /srv/a is not empty, so no link replaces it" }
- name: with force replaces an empty folder
  params: { src: /etc/motd, dest: /srv/a, state: link, force: true }
  state: { files: { /srv/a: { type: directory }, /etc/motd: { content: x } } }
  expect: { status: changed, after: { files: { /srv/a: { type: link } } } }
- name: needs a source for a new link
  params: { dest: /srv/link, state: link }
  expect: { status: failed, message: src is required for creating new symlinks }
- name: keeps a link whose source is not given
  params: { dest: /srv/link, state: link }
  state: { files: { /srv/link: { target: /etc/motd }, /etc/motd: { content: x } } }
  expect: { status: ok }
- name: makes a hard link
  params: { src: /etc/motd, dest: /srv/hard, state: hard }
  state: { files: { /etc/motd: { content: x, inode: 7 } } }
  expect: { status: changed, script: [ln -- /etc/motd] }
- name: leaves a hard link to the same file
  params: { src: /etc/motd, dest: /srv/hard, state: hard }
  state: { files: { /etc/motd: { content: x, inode: 7 }, /srv/hard: { content: x, inode: 7 } } }
  expect: { status: ok }
- name: links to what the same run writes
  params: { src: /srv/a, dest: /srv/link, state: link }
  given: [{ copy: { content: x, dest: /srv/a } }]
  expect: { status: changed }
- name: reads through a link that the same run makes
  params: { path: /srv/link/x, state: file }
  state: { files: { /srv/real/x: { content: x } } }
  given: [{ file: { src: real, dest: /srv/link, state: link } }]
  expect: { status: ok }
- name: sets attributes of the target together with a new link
  params: { src: /etc/motd, dest: /srv/link, state: link, mode: "0600" }
  state: { files: { /etc/motd: { content: x } } }
  expect:
    {
      status: changed,
      after: { files: { /etc/motd: { mode: "0600" }, /srv/link: { type: link } } },
    }
- name: gives a new link its owner when follow is off
  params: { src: /etc/motd, dest: /srv/link, state: link, owner: ada, follow: false }
  state: { files: { /etc/motd: { content: x } }, users: { ada: {} } }
  expect:
    { status: changed, after: { files: { /etc/motd: { owner: root }, /srv/link: { owner: ada } } } }
- name: fails where a file stands in the way of a hard link
  params: { src: /etc/motd, dest: /srv/a, state: hard }
  state: { files: { /etc/motd: { content: x, inode: 7 }, /srv/a: { content: y } } }
  expect: { status: failed, message: "cannot link, file exists at /srv/a" }
- name: with force replaces a file by a hard link
  params: { src: /etc/motd, dest: /srv/a, state: hard, force: true }
  state: { files: { /etc/motd: { content: x, inode: 7 }, /srv/a: { content: y } } }
  expect: { status: changed, after: { files: { /srv/a: { content: x } } } }
- name: fails for a hard link to nothing
  params: { src: /etc/none, dest: /srv/a, state: hard }
  expect: { status: failed, message: "src does not exist: /etc/none" }
- name: returns the old and the new target in its diff
  params: { src: b, dest: /srv/link, state: link }
  state: { files: { /srv/link: { target: a }, /srv/b: { content: x } } }
  expect: { status: changed, result: { diff: { before: { src: a }, after: { src: b } } } }
