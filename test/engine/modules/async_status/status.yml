- name: cannot tell of a job that check mode has not started
  params: { jid: j123 }
  expect: { status: unknown }
- name: takes no way to a folder for a job
  params: { jid: ../x }
  expect: { status: failed, message: there is no job ../x on memory }
