- name: waits until the host is there
  params: { delay: 2, sleep: 3, connect_timeout: 5 }
  back: [{ isGone: true }, { isGone: true }, {}]
  answers: []
  expect: { status: ok, result: { elapsed: 18 } }
- name: gives up after its time
  params: { timeout: 10, connect_timeout: 4 }
  back: [{ isGone: true }]
  answers: []
  expect: { status: failed, message: "/no connection within 10 seconds: memory is away/", result: { elapsed: 9 } }
- name: believes in check mode that the host is there
  params: {}
  expect: { status: ok }
