- name: replaces every match
  params: { path: /etc/f, regexp: a(\d), replace: 'b\1' }
  state: { files: { /etc/f: { content: "a1 a2\na3\n" } } }
  expect:
    status: changed
    result: { msg: 3 replacements made }
    diffs: [{ before: "a1 a2\na3\n", after: "b1 b2\nb3\n" }]
    after: { files: { /etc/f: { content: "b1 b2\nb3\n" } } }
- name: removes without a replacement
  params: { path: /etc/f, regexp: '^#.*\n' }
  state: { files: { /etc/f: { content: "#x\na\n#y\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\n" } } } }
- name: finds nothing
  params: { path: /etc/f, regexp: z, replace: y }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: ok, result: { msg: "" } }
- name: says nothing when the replacement is what stands there
  params: { path: /etc/f, regexp: a, replace: a }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: ok, result: { msg: "" } }
- name: fills a named group
  params: { path: /etc/f, regexp: '(?P<key>\w+)=', replace: '\g<key>:' }
  state: { files: { /etc/f: { content: "a=1\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a:1\n" } } } }
- name: works below a place
  params: { path: /etc/f, regexp: x, replace: y, after: '^\[b\]' }
  state: { files: { /etc/f: { content: "x\n[b]\nx\n" } } }
  expect: { status: ok, result: { msg: '/did not match the given file: \^\\\[b\\\]/' } }
- name: works below a place within the text
  params: { path: /etc/f, regexp: x, replace: y, after: '\[b\]' }
  state: { files: { /etc/f: { content: "x\n[b]\nx\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "x\n[b]\ny\n" } } } }
- name: works above a place
  params: { path: /etc/f, regexp: x, replace: y, before: '\[b\]' }
  state: { files: { /etc/f: { content: "x\n[b]\nx\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "y\n[b]\nx\n" } } } }
- name: works between two places
  params: { path: /etc/f, regexp: x, replace: y, after: '\[a\]', before: '\[b\]' }
  state: { files: { /etc/f: { content: "x\n[a]\nx\n[b]\nx\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "x\n[a]\ny\n[b]\nx\n" } } } }
- name: needs the file
  params: { path: /etc/none, regexp: x }
  expect: { status: failed, message: Path /etc/none does not exist !, result: { rc: 257 } }
- name: takes no folder
  params: { path: /etc, regexp: x }
  expect: { status: failed, result: { rc: 256 } }
- name: keeps the old file and has the new one checked
  params: { path: /etc/f, regexp: a, replace: b, backup: true, validate: check %s }
  state: { files: { /etc/f: { content: "a\n" } } }
  answers: [{ stdout: /etc/f.1~ }]
  expect: { status: changed, result: { backup_file: /etc/f.1~ }, script: ["check ''\"$t\"''"] }
- name: sets attributes
  params: { path: /etc/f, regexp: a, replace: b, mode: "0600" }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect:
    status: changed
    result: { msg: "1 replacements made and ownership, perms or SE linux context changed" }
    after: { files: { /etc/f: { mode: "0600", content: "b\n" } } }
- name: edits what an earlier task would make
  given: [{ copy: { content: "a\n", dest: /etc/new } }]
  params: { path: /etc/new, regexp: a, replace: b }
  expect: { status: changed, after: { files: { /etc/new: { content: "b\n" } } } }
- name: refuses a bad escape in the replacement even where nothing matches
  params: { path: /etc/f, regexp: nothing, replace: '\q' }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: failed, message: /bad escape/ }
- name: refuses a group that the pattern lacks even where nothing matches
  params: { path: /etc/f, regexp: (nothing), replace: '\1\2' }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: failed, message: /invalid group reference 2/ }
