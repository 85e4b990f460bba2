- name: holds a package
  params: { name: slurmd, selection: hold }
  state: { asks: [{ match: get-selections, stdout: "slurmd\t\tinstall\n" }] }
  expect: { status: changed, script: ["echo 'slurmd hold' | dpkg --set-selections"], result: { before: install, after: hold } }
- name: fails for a package that dpkg does not know
  params: { name: nosuch, selection: hold }
  state: { asks: [{ match: get-selections, stdout: "" }] }
  expect: { status: failed, message: /Failed to find package 'nosuch'/ }
