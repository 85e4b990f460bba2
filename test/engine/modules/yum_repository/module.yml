- name: adds a section beside another
  params: { name: b, file: a, description: B, baseurl: [http://x/1, http://x/2], gpgcheck: no, exclude: [p, q] }
  state: { files: { /etc/yum.repos.d/a.repo: { content: "[a]\nname=A\n" } } }
  expect:
    status: changed
    after: { files: { /etc/yum.repos.d/a.repo: { content: "[a]\nname=A\n\n[b]\nbaseurl = http://x/1\n\thttp://x/2\nexclude = p q\ngpgcheck = 0\nname = B\n\n" } } }
- name: removes the file with its last section
  params: { name: a, state: absent }
  state: { files: { /etc/yum.repos.d/a.repo: { content: "[a]\nname=A\n" } } }
  expect: { status: changed, after: { files: { /etc/yum.repos.d/a.repo: null } } }
- name: needs a source
  params: { name: a, description: A }
  expect: { status: failed, message: /metalink are missing/ }
