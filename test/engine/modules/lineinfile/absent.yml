- name: removes every line that is the line
  params: { path: /etc/f, line: a, state: absent }
  state: { files: { /etc/f: { content: "a\nb\na\n" } } }
  expect:
    {
      status: changed,
      result: { msg: 2 line(s) removed, found: 2 },
      after: { files: { /etc/f: { content: "b\n" } } },
    }
- name: removes every line that matches
  params: { path: /etc/f, regexp: "^a", state: absent }
  state: { files: { /etc/f: { content: "a1\nb\na2" } } }
  expect:
    { status: changed, result: { found: 2 }, after: { files: { /etc/f: { content: "b\n" } } } }
- name: removes every line that holds a text
  params: { path: /etc/f, search_string: "[x]", state: absent }
  state: { files: { /etc/f: { content: "a [x]\nx\n" } } }
  expect:
    { status: changed, result: { found: 1 }, after: { files: { /etc/f: { content: "x\n" } } } }
- name: finds nothing to remove
  params: { path: /etc/f, line: z, state: absent }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: ok, result: { found: 0, msg: "" } }
- name: has nothing to do where the file is missing
  params: { path: /etc/f, line: z, state: absent }
  expect: { status: ok, result: { msg: file not present } }
- name: needs something to remove
  params: { path: /etc/f, state: absent }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect:
    {
      status: failed,
      message: "one of line, search_string, or regexp is required with state=absent",
    }
- name: leaves a device that a link leads to
  params: { path: /etc/masked, line: a, state: absent }
  state: { files: { /etc/masked: { target: /dev/null }, /dev/null: { type: char } } }
  expect: { status: ok }
