- name: sends the file and runs it
  params: dir/run.sh a 'b c'
  controller: { dir/run.sh: "echo hi\n" }
  answers: [{ rc: 0, stdout: "hi\n" }]
  expect:
    status: changed
    result: { rc: 0, stdout: "hi\n", stdout_lines: [hi] }
    run: { argv: [/bin/sh, -s], stdin: "/f=.d.run.sh\\n[^]*ZWNobyBoaQo=[^]*\"[$]f\" a 'b c'/" }
    again: changed
- name: is not run in check mode
  params: run.sh
  controller: { run.sh: x }
  expect: { status: unknown }
- name: fails with the script
  params: { cmd: run.sh, chdir: /etc, executable: bash -x }
  controller: { run.sh: x }
  answers: [{ rc: 3, stderr: "bad" }]
  expect:
    { status: failed, message: non-zero return code, result: { rc: 3, stderr: bad }, run: { stdin: '/cd -P -- .etc [^]*bash -x "[$]f"/' } }
- name: is left out when creates is there
  params: { cmd: run.sh, creates: /etc }
  controller: { run.sh: x }
  expect: { status: skipped, message: "/etc exists, matching creates option" }
- name: is left out unless removes is there
  params: { cmd: run.sh, removes: /none }
  controller: { run.sh: x }
  expect: { status: skipped, message: "/none does not exist, matching removes option" }
