- name: adds an option after the last line of its section
  params: { path: /etc/i, section: a, option: new, value: v }
  state: &ini { files: { /etc/i: { content: "top=1\n[a]\nx = 1\n# y = 2\n\n[b]\nz=1\nz=2\n" } } }
  expect:
    status: changed
    result: { msg: option added, path: /etc/i }
    after: { files: { /etc/i: { content: "top=1\n[a]\nx = 1\nnew = v\n# y = 2\n\n[b]\nz=1\nz=2\n" } } }
- name: changes a value
  params: { path: /etc/i, section: a, option: x, value: 2, no_extra_spaces: true }
  state: *ini
  expect:
    status: changed
    result: { msg: option changed }
    after: { files: { /etc/i: { content: "top=1\n[a]\nx=2\n# y = 2\n\n[b]\nz=1\nz=2\n" } } }
- name: leaves an option that is as wanted
  params: { path: /etc/i, section: a, option: x, value: 1 }
  state: *ini
  expect: { status: ok, result: { msg: OK } }
- name: takes the line that a comment has
  params: { path: /etc/i, section: a, option: y, value: 3 }
  state: *ini
  expect:
    { status: changed, after: { files: { /etc/i: { content: "top=1\n[a]\nx = 1\ny = 3\n\n[b]\nz=1\nz=2\n" } } } }
- name: adds a section
  params: { path: /etc/i, section: c, option: o, value: v }
  state: { files: { /etc/i: { content: "[a]\nx=1" } } }
  expect:
    status: changed
    result: { msg: section and option added }
    after: { files: { /etc/i: { content: "[a]\nx=1\n[c]\no = v\n" } } }
- name: adds only a section
  params: { path: /etc/i, section: c }
  state: *ini
  expect: { status: changed, result: { msg: only section added } }
- name: sets an option above all sections
  params: { path: /etc/i, option: top, value: 2 }
  state: *ini
  expect:
    { status: changed, after: { files: { /etc/i: { content: "top = 2\n[a]\nx = 1\n# y = 2\n\n[b]\nz=1\nz=2\n" } } } }
- name: keeps several values, and no others
  params: { path: /etc/i, section: b, option: z, values: [2, 3, 4], no_extra_spaces: true }
  state: *ini
  expect:
    { status: changed, after: { files: { /etc/i: { content: "top=1\n[a]\nx = 1\n# y = 2\n\n[b]\nz=3\nz=2\nz=4\n" } } } }
- name: adds a value beside others
  params: { path: /etc/i, section: b, option: z, value: 3, exclusive: false, no_extra_spaces: true }
  state: *ini
  expect:
    { status: changed, after: { files: { /etc/i: { content: "top=1\n[a]\nx = 1\n# y = 2\n\n[b]\nz=1\nz=2\nz=3\n" } } } }
- name: removes one value
  params: { path: /etc/i, section: b, option: z, value: 1, exclusive: false, state: absent }
  state: *ini
  expect:
    { status: changed, after: { files: { /etc/i: { content: "top=1\n[a]\nx = 1\n# y = 2\n\n[b]\nz=2\n" } } } }
- name: removes an option
  params: { path: /etc/i, section: b, option: z, state: absent }
  state: *ini
  expect:
    { status: changed, after: { files: { /etc/i: { content: "top=1\n[a]\nx = 1\n# y = 2\n\n[b]\n" } } } }
- name: removes a section
  params: { path: /etc/i, section: a, state: absent }
  state: *ini
  expect:
    status: changed
    result: { msg: section removed }
    after: { files: { /etc/i: { content: "top=1\n[b]\nz=1\nz=2\n" } } }
- name: has nothing to remove
  params: { path: /etc/i, section: none, option: x, state: absent }
  state: *ini
  expect: { status: ok, result: { msg: OK } }
- name: puts an option without a value
  params: { path: /etc/i, section: b, option: bare, allow_no_value: true }
  state: *ini
  expect: { status: changed, result: { msg: option added }, script: ["bare\n"] }
- name: wants a value
  params: { path: /etc/i, section: b, option: q }
  state: *ini
  expect: { status: failed, message: value or values is needed with state=present unless allow_no_value is true }
- name: refuses value and values
  params: { path: /etc/i, section: b, option: q, value: a, values: [b] }
  expect: { status: failed, message: value and values exclude each other }
- name: makes the file
  params: { path: /etc/d/i, section: s, option: o, value: v, mode: "0600" }
  expect: { status: changed, after: { files: { /etc/d/i: { content: "\n[s]\no = v\n", mode: "0600" } } } }
- name: does not make the file
  params: { path: /etc/none, section: s, option: o, value: v, create: false }
  expect: { status: failed, message: Destination /etc/none does not exist!, result: { rc: 257 } }
- name: keeps the old file
  params: { path: /etc/i, section: a, option: x, value: 5, backup: true }
  state: *ini
  answers: [{ stdout: /etc/i.1~ }]
  expect: { status: changed, result: { backup_file: /etc/i.1~ } }
