- name: needs dest for a folder
  params: { path: /srv }
  state: { files: { /srv/a: { content: a } }, asks: [{ match: for p in, stdout: "/srv\0" }] }
  expect: { status: failed, message: dest is required to pack several files or a folder }
- name: does not remove the archive with its files
  params: { path: /srv, dest: /srv/a.tgz, remove: true }
  state: { files: { /srv/a: { content: a } }, asks: [{ match: for p in, stdout: "/srv\0" }] }
  expect: { status: failed, message: /cannot be inside the paths/ }
