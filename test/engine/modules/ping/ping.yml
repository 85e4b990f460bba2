- name: answers with pong
  params: {}
  expect: { status: ok, result: { ping: pong } }
- name: answers with the data it was given
  params: { data: hello }
  expect: { status: ok, result: { ping: hello } }
- name: refuses an argument that it does not have
  params: { date: hello }
  expect: { status: refused, message: ping has no argument date }
