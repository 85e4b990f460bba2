- name: renders variables into a file
  params: { src: a.j2, dest: /etc/a, mode: "0600" }
  vars: { port: 80, name: web }
  controller: { a.j2: "{{ name }} on {{ port }}\n" }
  expect:
    {
      status: changed,
      result: { src: a.j2, dest: /etc/a, size: 10 },
      diffs: [{ before: "", after: "web on 80\n" }],
      after: { files: { /etc/a: { content: "web on 80\n", mode: "0600" } } },
    }
- name: leaves a file that is rendered so
  params: { src: a.j2, dest: /etc/a }
  vars: { port: 80 }
  controller: { a.j2: "{{ port }}\n" }
  state: { files: { /etc/a: { content: "80\n" } } }
  expect: { status: ok, changes: [] }
- name: keeps the last newline and drops those after blocks
  params: { src: a.j2, dest: /etc/a }
  controller: { a.j2: "{% for x in [1, 2] %}\n- {{ x }}\n{% endfor %}\n\nend\n" }
  expect: { status: changed, after: { files: { /etc/a: { content: "- 1\n- 2\n\nend\n" } } } }
- name: keeps newlines after blocks when told so
  params: { src: a.j2, dest: /etc/a, trim_blocks: false }
  controller: { a.j2: "{% if true %}\nx\n{% endif %}\n" }
  expect: { status: changed, after: { files: { /etc/a: { content: "\nx\n" } } } }
- name: drops blanks before blocks when told so
  params: { src: a.j2, dest: /etc/a, lstrip_blocks: true }
  controller: { a.j2: "  {% if true %}\nx\n  {% endif %}\n" }
  expect: { status: changed, after: { files: { /etc/a: { content: "x\n" } } } }
- name: ends lines as it is told
  params: { src: a.j2, dest: /etc/a, newline_sequence: '\r\n' }
  controller: { a.j2: "a\nb\n" }
  expect: { status: changed, after: { files: { /etc/a: { content: "a\r\nb\r\n" } } } }
- name: puts it into a folder under its own name
  params: { src: templates/a.conf.j2, dest: /etc }
  controller: { templates/a.conf.j2: x }
  expect: { status: changed, changes: [write /etc/a.conf.j2] }
- name: takes the mode of the template with preserve
  params: { src: a.j2, dest: /etc/a, mode: preserve }
  controller: { a.j2: x }
  expect: { status: changed, after: { files: { /etc/a: { mode: "0750" } } } }
- name: does not know what an unknown variable makes of it
  params: { src: a.j2, dest: /etc/a }
  vars: { key: "<unknown>" }
  controller: { a.j2: "key={{ key }}" }
  state: { files: { /etc/a: { content: x } } }
  expect: { status: unknown }
- name: has the file validated
  params: { src: a.j2, dest: /etc/a, validate: nginx -t -c %s }
  controller: { a.j2: x }
  expect: { status: changed, script: [nginx -t -c] }
- name: leaves a file that is there when force is off
  params: { src: a.j2, dest: /etc/a, force: false }
  controller: { a.j2: new }
  state: { files: { /etc/a: { content: old } } }
  expect: { status: ok }
- name: takes other marks
  params:
    {
      src: a.j2,
      dest: /etc/a,
      variable_start_string: "[[",
      variable_end_string: "]]",
      block_start_string: "[%",
      block_end_string: "%]",
    }
  vars: { port: 80 }
  controller: { a.j2: "[% if port %]\n[[ port ]] {{ kept }}\n[% endif %]\n" }
  expect: { status: changed, after: { files: { /etc/a: { content: "80 {{ kept }}\n" } } } }
- name: takes an empty output_encoding for UTF-8
  params: { src: a.j2, dest: /etc/a, output_encoding: "" }
  controller: { a.j2: "é\n" }
  expect: { status: changed, result: { size: 3 } }
- name: creates the folder of a destination that ends in a slash
  params: { src: a.j2, dest: /etc/new/ }
  controller: { a.j2: "a\n" }
  expect: { status: changed, after: { files: { /etc/new/a.j2: { content: "a\n" } } } }
- name: leaves the mode of an existing file without force
  params: { src: a.j2, dest: /etc/a, force: false, mode: "0600" }
  controller: { a.j2: "a\n" }
  state: { files: { /etc/a: { content: "old\n", mode: "0644" } } }
  expect: { status: ok, result: { mode: "0644" } }
