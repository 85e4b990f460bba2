- name: installs and selects a program
  params: { name: ed, path: /usr/bin/vim, link: /usr/bin/ed }
  state: { files: { /usr/bin/vim: { content: x } }, asks: [{ match: --query ed, rc: 2 }] }
  expect: { status: changed, script: [--install /usr/bin/ed ed /usr/bin/vim 50, --set ed /usr/bin/vim], result: { msg: "installed /usr/bin/vim for ed; selected /usr/bin/vim for ed" } }
- name: leaves what is selected
  params: { name: ed, path: /usr/bin/vim, priority: 30 }
  state: { asks: [{ match: --query ed, stdout: "Name: ed\nLink: /usr/bin/ed\nStatus: manual\nBest: /usr/bin/vim\nValue: /usr/bin/vim\n\nAlternative: /usr/bin/vim\nPriority: 30\n" }] }
  expect: { status: ok, result: { msg: "" } }
- name: selects another, keeping what it is
  params: { name: ed, path: /usr/bin/nano }
  state: { asks: [{ match: --query ed, stdout: "Name: ed\nLink: /usr/bin/ed\nStatus: auto\nValue: /usr/bin/vim\n\nAlternative: /usr/bin/vim\nPriority: 30\n\nAlternative: /usr/bin/nano\nPriority: 10\n" }] }
  expect: { status: changed, script: [--set ed /usr/bin/nano], without: [--install] }
- name: goes back to automatic
  params: { name: ed, path: /usr/bin/vim, state: auto }
  state: { asks: [{ match: --query ed, stdout: "Name: ed\nLink: /usr/bin/ed\nStatus: manual\nValue: /usr/bin/vim\n\nAlternative: /usr/bin/vim\nPriority: 30\n" }] }
  expect: { status: changed, script: [--auto ed] }
- name: installs it anew with other names that follow
  params: { name: ed, path: /usr/bin/vim, state: present, subcommands: [{ name: edman, path: /m/vim, link: /m/ed }] }
  state: { files: { /usr/bin/vim: { content: x } }, asks: [{ match: --query ed, stdout: "Name: ed\nLink: /usr/bin/ed\nSlaves:\n edman /m/ed\nStatus: manual\nValue: /usr/bin/vim\n\nAlternative: /usr/bin/vim\nPriority: 30\nSlaves:\n edman /m/old\n" }] }
  expect: { status: changed, script: [--install /usr/bin/ed ed /usr/bin/vim 30 --slave /m/ed edman /m/vim] }
- name: removes it
  params: { name: ed, path: /usr/bin/vim, state: absent }
  state: { asks: [{ match: --query ed, stdout: "Name: ed\nLink: /usr/bin/ed\nStatus: manual\nValue: /usr/bin/nano\n\nAlternative: /usr/bin/vim\nPriority: 30\n\nAlternative: /usr/bin/nano\nPriority: 1\n" }] }
  expect: { status: changed, script: [--remove ed /usr/bin/vim] }
- name: needs the link of a new name
  params: { name: ed, path: /usr/bin/vim }
  state: { asks: [{ match: --query ed, rc: 2 }] }
  expect: { status: failed, message: "link is required where the name is new" }
