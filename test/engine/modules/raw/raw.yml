- name: is not run in check mode
  params: id -u
  expect: { status: unknown, run: { script: id -u } }
- name: tells what was printed, with its last newline
  params: id -u
  answers: [{ stdout: "0\n" }]
  expect:
    {
      status: changed,
      again: changed,
      result: { rc: 0, stdout: "0\n", stdout_lines: ["0"], stderr: "" },
    }
- name: fails by an exit code
  params: id nobody-here
  answers: [{ rc: 1, stderr: "no" }]
  expect: { status: failed, message: non-zero return code, result: { rc: 1, stderr: "no" } }
- name: uses another shell
  params: { cmd: id, executable: /bin/bash }
  expect: { status: unknown, run: { shell: /bin/bash } }
