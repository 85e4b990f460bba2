- name: reads a file
  params: vars/a.yml
  controller: { vars/a.yml: "x: 1\ny: [a]\n" }
  expect:
    { status: ok, facts: { x: 1, y: [a] }, result: { ansible_included_var_files: [vars/a.yml] } }
- name: reads JSON
  params: { file: a.json }
  controller: { a.json: '{"x": {"y": 2}}' }
  expect: { status: ok, facts: { x: { y: 2 } } }
- name: puts the variables into one of a name
  params: { file: a.yml, name: all }
  controller: { a.yml: "x: 1\n" }
  expect: { status: ok, facts: { all: { x: 1 } } }
- name: reads the files of a folder in order
  params: { dir: vars }
  controller: { vars/a.yml: "x: 1\ny: 1\n", vars/b.yml: "x: 2\n" }
  expect: { status: ok, facts: { x: 2, y: 1 } }
- name: refuses a file of another kind in a folder
  params: { dir: vars }
  controller: { vars/a.yml: "x: 1\n", vars/b.txt: x }
  expect: { status: failed, message: vars/b.txt does not have a valid extension }
- name: passes over files of other kinds when told so
  params: { dir: vars, ignore_unknown_extensions: true }
  controller: { vars/a.yml: "x: 1\n", vars/b.txt: x }
  expect: { status: ok, facts: { x: 1 } }
- name: reads files whose names match
  params: { dir: vars, files_matching: "^a" }
  controller: { vars/a.yml: "x: 1\n", vars/b.yml: "x: 2\n" }
  expect: { status: ok, facts: { x: 1 } }
- name: leaves files out by name
  params: { dir: vars, ignore_files: [b.yml] }
  controller: { vars/a.yml: "x: 1\n", vars/b.yml: "x: 2\n" }
  expect: { status: ok, facts: { x: 1 } }
- name: stays above a depth
  params: { dir: vars, depth: 1 }
  controller: { vars/a.yml: "x: 1\n", vars/deep/b.yml: "x: 2\n" }
  expect: { status: ok, facts: { x: 1 } }
- name: needs a file or a folder
  params: {}
  expect: { status: failed, message: include_vars needs a file or a dir }
- name: merges dicts with those that are there
  params: { file: a.yml, hash_behaviour: merge }
  vars: { d: { a: 1, e: { x: 1 } } }
  controller: { a.yml: "d: {b: 2, e: {y: 2}}\nn: 1\n" }
  expect: { status: ok, facts: { d: { a: 1, b: 2, e: { x: 1, y: 2 } }, n: 1 } }
