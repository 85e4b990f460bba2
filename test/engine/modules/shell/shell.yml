- name: is not run in check mode
  params: { cmd: echo hi }
  expect: { status: unknown }
- name: tells what the program said
  params: { cmd: echo hi }
  answers: [{ stdout: "hi\n", stderr: "oh\n\n" }]
  expect:
    {
      status: changed,
      again: changed,
      result: { rc: 0, stdout: hi, stdout_lines: [hi], stderr: oh, stderr_lines: [oh] },
    }
- name: keeps newlines at the end when told so
  params: { cmd: echo hi, strip_empty_ends: false }
  answers: [{ stdout: "hi\n\n" }]
  expect: { status: changed, again: changed, result: { stdout: "hi\n\n", stdout_lines: [hi, ""] } }
- name: fails by an exit code
  params: { cmd: "false" }
  answers: [{ rc: 3, stdout: "x\n" }]
  expect: { status: failed, message: non-zero return code, result: { rc: 3, stdout: x } }
- name: has no lines for no output
  params: { cmd: "true" }
  answers: [{}]
  expect: { status: changed, again: changed, result: { stdout: "", stdout_lines: [] } }
- name: is not needed when creates is there
  params: { cmd: make, creates: /srv/made }
  state: { files: { /srv/made: { content: x } } }
  expect:
    {
      status: ok,
      result:
        {
          rc: 0,
          stdout: "skipped, since /srv/made exists",
          msg: "Did not run command since '/srv/made' exists",
        },
    }
- name: is needed when creates is not there
  params: { cmd: make, creates: /srv/made }
  expect: { status: unknown }
- name: is not needed when removes is not there
  params: { cmd: make, removes: /srv/made }
  expect: { status: ok, result: { stdout: "skipped, since /srv/made does not exist" } }
- name: is needed when removes is there
  params: { cmd: make, removes: /srv/made }
  state: { files: { /srv/made: { content: x } } }
  expect: { status: unknown }
- name: takes creates from the folder that it runs in
  params: { cmd: make, creates: made, chdir: /srv }
  state: { files: { /srv/made: { content: x } } }
  expect: { status: ok }
- name: sees a file that the same run makes for creates
  params: { cmd: make, creates: /srv/made }
  given: [{ copy: { content: x, dest: /srv/made } }]
  expect: { status: ok }
- name: takes a pattern for creates
  params: { cmd: make, creates: /srv/m* }
  state: { asks: [{ match: "set -- /srv/m", rc: 0 }], files: { /srv/made: { content: x } } }
  expect: { status: ok }
- name: sees planned files by a pattern too
  params: { cmd: make, creates: /srv/m* }
  state: { asks: [{ match: "set -- /srv/m", rc: 1 }] }
  given: [{ copy: { content: x, dest: /srv/made } }]
  expect: { status: ok }
- name: gives folder and input
  params: { cmd: cat, chdir: /srv, stdin: hello }
  expect: { status: unknown, run: { folder: /srv, stdin: "hello\n" } }
- name: gives input without a newline
  params: { cmd: cat, stdin: hello, stdin_add_newline: false }
  expect: { status: unknown, run: { stdin: hello } }
- name: needs something to run
  params: { chdir: /srv }
  expect: { status: failed, message: no command given }
- name: gives its text to a shell as it is
  params: "echo $HOME | wc -c"
  expect: { status: unknown, run: { script: "echo $HOME | wc -c" } }
- name: uses another shell
  params: { cmd: "set -o pipefail", executable: /bin/bash }
  expect: { status: unknown, run: { shell: /bin/bash } }
