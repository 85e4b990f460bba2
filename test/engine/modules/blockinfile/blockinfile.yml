- name: adds a block at the end
  params: { path: /etc/f, block: "x\ny" }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect:
    status: changed
    result: { msg: Block inserted }
    diffs: [{ before: "a\n", after: "a\n# BEGIN ANSIBLE MANAGED BLOCK\nx\ny\n# END ANSIBLE MANAGED BLOCK\n" }]
    after:
      files:
        /etc/f: { content: "a\n# BEGIN ANSIBLE MANAGED BLOCK\nx\ny\n# END ANSIBLE MANAGED BLOCK\n" }
- name: leaves a block that is as wanted
  params: { path: /etc/f, block: "x\n", marker: "; {mark}" }
  state: { files: { /etc/f: { content: "; BEGIN\nx\n; END\na\n" } } }
  expect: { status: ok, result: { msg: "" } }
- name: replaces the lines where they stand
  params: { path: /etc/f, block: new, marker: "; {mark}" }
  state: { files: { /etc/f: { content: "a\n; BEGIN\nx\ny\n; END\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\n; BEGIN\nnew\n; END\nb\n" } } } }
- name: takes marks that stand the wrong way round
  params: { path: /etc/f, block: new, marker: "; {mark}" }
  state: { files: { /etc/f: { content: "a\n; END\nx\n; BEGIN\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\n; BEGIN\nnew\n; END\nb\n" } } } }
- name: removes a block
  params: { path: /etc/f, state: absent, marker: "; {mark}" }
  state: { files: { /etc/f: { content: "a\n; BEGIN\nx\n; END" } } }
  expect:
    { status: changed, result: { msg: Block removed }, after: { files: { /etc/f: { content: "a\n" } } } }
- name: removes a block when it shall be empty
  params: { path: /etc/f, block: "", marker: "; {mark}" }
  state: { files: { /etc/f: { content: "a\n; BEGIN\nx\n; END\n" } } }
  expect: { status: changed, result: { msg: Block removed } }
- name: has nothing to remove
  params: { path: /etc/f, state: absent }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: ok, result: { msg: "" } }
- name: uses other words for the marks
  params: { path: /etc/f, block: x, marker: "<!-- {mark} -->", marker_begin: open, marker_end: shut }
  state: { files: { /etc/f: { content: "" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "<!-- open -->\nx\n<!-- shut -->\n" } } } }
- name: goes after the last line that matches
  params: { path: /etc/f, block: x, marker: "#{mark}", insertafter: "^a" }
  state: { files: { /etc/f: { content: "a1\na2\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a1\na2\n#BEGIN\nx\n#END\nb\n" } } } }
- name: goes before the last line that matches
  params: { path: /etc/f, block: x, marker: "#{mark}", insertbefore: "^a" }
  state: { files: { /etc/f: { content: "a1\na2\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a1\n#BEGIN\nx\n#END\na2\nb\n" } } } }
- name: goes to the beginning
  params: { path: /etc/f, block: x, marker: "#{mark}", insertbefore: BOF }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "#BEGIN\nx\n#END\na\n" } } } }
- name: goes to the end when nothing matches
  params: { path: /etc/f, block: x, marker: "#{mark}", insertbefore: "^z" }
  state: { files: { /etc/f: { content: "a" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\n#BEGIN\nx\n#END\n" } } } }
- name: finds a place over several lines
  params: { path: /etc/f, block: x, marker: "#{mark}", insertafter: '(?m)^a\n^b\n' }
  state: { files: { /etc/f: { content: "a\nb\nc\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\nb\n#BEGIN\nx\n#END\nc\n" } } } }
- name: refuses two places
  params: { path: /etc/f, block: x, insertafter: a, insertbefore: b }
  expect: { status: failed, message: insertafter and insertbefore exclude each other }
- name: sets it off by empty lines
  params: { path: /etc/f, block: x, marker: "#{mark}", insertafter: a, append_newline: true, prepend_newline: true }
  state: { files: { /etc/f: { content: "a\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\n\n#BEGIN\nx\n#END\n\nb\n" } } } }
- name: needs the file
  params: { path: /etc/none, block: x }
  expect: { status: failed, message: Path /etc/none does not exist !, result: { rc: 257 } }
- name: takes no folder
  params: { path: /etc, block: x }
  expect: { status: failed, message: Path /etc is a directory !, result: { rc: 256 } }
- name: makes the file and its folders
  params: { path: /etc/d/f, block: x, marker: "#{mark}", create: true, mode: "0600" }
  expect:
    status: changed
    result: { msg: "File created and ownership, perms or SE linux context changed" }
    changes: [create directory /etc/d, write /etc/d/f]
    after: { files: { /etc/d/f: { content: "#BEGIN\nx\n#END\n", mode: "0600" } } }
- name: changes the mode of a file that has the block
  params: { path: /etc/f, block: x, marker: "#{mark}", mode: "0600" }
  state: { files: { /etc/f: { content: "#BEGIN\nx\n#END\n" } } }
  expect:
    status: changed
    result: { msg: "ownership, perms or SE linux context changed" }
    after: { files: { /etc/f: { mode: "0600" } } }
- name: keeps the old file
  params: { path: /etc/f, block: x, backup: true, validate: check %s }
  state: { files: { /etc/f: { content: "a\n" } } }
  answers: [{ stdout: /etc/f.1~ }]
  expect: { status: changed, result: { backup_file: /etc/f.1~ }, script: ["check ''\"$t\"''", "cp -p -- /etc/f"] }
- name: edits what an earlier task would make
  given: [{ copy: { content: "a\n", dest: /etc/new } }]
  params: { path: /etc/new, block: x, marker: "#{mark}" }
  expect: { status: changed, after: { files: { /etc/new: { content: "a\n#BEGIN\nx\n#END\n" } } } }
- name: keeps the lines between the block and a stray begin marker that ends the file
  params: { path: /etc/f, block: x, marker: "#{mark}" }
  state: { files: { /etc/f: { content: "#BEGIN\nx\n#END\na\n#BEGIN" } } }
  expect: { status: ok }
- name: keeps the lines between the block and a stray end marker that ends the file
  params: { path: /etc/f, block: x, marker: "#{mark}" }
  state: { files: { /etc/f: { content: "#BEGIN\nx\n#END\na\n#END" } } }
  expect: { status: ok }
