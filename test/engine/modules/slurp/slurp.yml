- name: gives the content in base64
  params: { src: /etc/f }
  state: { files: { /etc/f: { content: "hello\n" } } }
  expect: { status: ok, result: { content: aGVsbG8K, encoding: base64, source: /etc/f } }
- name: takes path for src and keeps bytes
  params: { path: /etc/f }
  state: { files: { /etc/f: { base64: /wA= } } }
  expect: { status: ok, result: { content: /wA= } }
- name: gives what the same run writes
  params: { src: /etc/f }
  given: [{ copy: { content: new, dest: /etc/f } }]
  expect: { status: ok, result: { content: bmV3 } }
- name: follows a link
  params: { src: /etc/link }
  state: { files: { /etc/link: { target: f }, /etc/f: { content: x } } }
  expect: { status: ok, result: { content: eA== } }
- name: fails for what is not there
  params: { src: /etc/none }
  expect: { status: failed, message: "file not found: /etc/none" }
- name: does not know an unknown content
  params: { src: /etc/f }
  given: [{ copy: { content: "<unknown>", dest: /etc/f } }]
  expect: { status: ok, result: { content: "<unknown" } }
- name: fails for a folder
  params: { src: /etc }
  expect: { status: failed, message: "source is a directory and must be a file: /etc" }
