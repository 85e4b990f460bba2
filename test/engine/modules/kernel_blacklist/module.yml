- name: adds a module to a new list
  params: { name: nouveau }
  expect: { status: changed, after: { files: { /etc/modprobe.d/blacklist-ansible.conf: { content: "blacklist nouveau\n" } } } }
- name: removes one and keeps comments and others
  params: { name: a, state: absent, blacklist_file: /etc/b.conf }
  state: { files: { /etc/b.conf: { content: "# blacklist a\nblacklist  a\nblacklist ab\n" } } }
  expect: { status: changed, after: { files: { /etc/b.conf: { content: "# blacklist a\nblacklist ab\n" } } } }
