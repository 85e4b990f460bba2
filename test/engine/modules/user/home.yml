- name: makes the missing home of an account, with the mode of login.defs
  params: { name: ada }
  state: { users: { ada: {} }, files: { /etc/login.defs: { content: "#HOME_MODE 0777\nHOME_MODE\t0750\n" } } }
  expect:
    status: changed
    changes: [create the home /home/ada]
    script: [/etc/skel/., chmod 00750]
    after: { files: { /home/ada: { type: directory, mode: "0750", owner: ada } } }
- name: gives a missing home the umask where login.defs has no mode
  params: { name: ada, umask: "077" }
  state: { users: { ada: {} }, files: { /etc/login.defs: { content: "UMASK 022\n" } } }
  expect: { status: changed, script: [chmod 00700] }
- name: leaves a home missing without create_home
  params: { name: ada, create_home: false }
  state: { users: { ada: {} } }
  expect: { status: ok }
- name: predicts the mode of the home of a new account
  params: { name: ada }
  state: { files: { /etc/login.defs: { content: "HOME_MODE 0700\n" } } }
  expect: { status: changed, after: { files: { /home/ada: { mode: "0700" } } } }
- name: predicts that a new account leaves a home that is there
  params: { name: ada }
  state: { files: { /home/ada/notes: { content: x } } }
  expect: { status: changed, after: { files: { /home/ada: { owner: root }, /home/ada/notes: { content: x } } } }
- name: moves no home onto a folder that is there
  params: { name: ada, home: /srv, move_home: true }
  state: { users: { ada: {} }, files: { /home/ada: { type: directory } } }
  expect: { status: failed, message: "cannot move /home/ada to /srv, which exists" }
- name: predicts the result of a changed account
  params: { name: ada, home: /srv, shell: /bin/zsh }
  state: { users: { ada: {} } }
  expect: { status: changed, result: { home: /srv, shell: /bin/zsh } }
- name: makes no key where only the public half is there
  params: { name: ada, generate_ssh_key: true }
  state: &link { users: { ada: {} }, files: { /srv/other: { content: x }, /home/ada/.ssh/id_rsa.pub: { target: /srv/other } } }
  expect: { status: ok, result: { warnings: [/force replaces it/] } }
- name: replaces a link at the public key with force, and does not write through it
  params: { name: ada, generate_ssh_key: true, force: true }
  state: *link
  expect: { status: changed, script: ['mv -f -T -- "$d/key.pub" /home/ada/.ssh/id_rsa.pub'], again: changed }
- name: replaces a key with force
  params: { name: ada, generate_ssh_key: true, force: true }
  state: { users: { ada: {} }, files: { /home/ada/.ssh/id_rsa: { content: k } } }
  expect: { status: changed, again: changed }
- name: makes no key without a home
  params: { name: ada, generate_ssh_key: true, create_home: false }
  expect: { status: failed, message: User ada home directory does not exist }
