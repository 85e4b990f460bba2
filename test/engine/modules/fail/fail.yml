- name: fails with its message
  params: { msg: "not on {{ os }}" }
  vars: { os: Debian }
  expect: { status: failed, message: not on Debian }
- name: fails without a message
  params: {}
  expect: { status: failed, message: Failed as requested from task }
