- name: sets variables
  params: { a: 1, b: "{{ x }}-{{ x + 1 }}" }
  vars: { x: 3 }
  expect: { status: ok, facts: { a: 1, b: 3-4 }, result: { ansible_facts: { a: 1, b: 3-4 } } }
- name: keeps types
  params: { n: "{{ x }}", l: "{{ [1, 'a'] }}", d: { k: true } }
  vars: { x: 3 }
  expect: { status: ok, facts: { n: 3, l: [1, a], d: { k: true } } }
- name: carries what is unknown on
  params: { a: "<unknown>", b: 2 }
  expect: { status: ok, facts: { a: "<unknown", b: 2 } }
- name: refuses a name that is no name
  params: { "a-b": 1 }
  expect: { status: failed, message: '"a-b" is not a valid variable name' }
- name: takes cacheable for no variable
  params: { a: 1, cacheable: true }
  expect: { status: ok, facts: { a: 1 } }
