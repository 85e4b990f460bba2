- name: adds a key, its file and its folder
  params: { user: u, key: ssh-ed25519 AAAA me }
  state: &user { users: { u: { uid: 1000, home: /srv/u } }, groups: { "1000": { name: u, gid: 1000 }, u: { gid: 1000 } }, files: { /srv/u/x: { content: "" } } }
  expect:
    status: changed
    changes: [create directory /srv/u/.ssh, write /srv/u/.ssh/authorized_keys]
    result: { user: u, keyfile: /srv/u/.ssh/authorized_keys }
    after: { files: { /srv/u/.ssh/authorized_keys: { content: "ssh-ed25519 AAAA me\n", mode: "0600", owner: u }, /srv/u/.ssh: { mode: "0700", owner: u } } }
- name: leaves a key that is there
  params: { user: root, key: ssh-ed25519 AAAA me }
  state: &keys { files: { /root/.ssh/authorized_keys: { content: "# mine\nssh-ed25519 AAAA me\nno-pty ssh-rsa BBBB other one\n" } } }
  expect: { status: ok }
- name: changes a comment in place
  params: { user: root, key: ssh-ed25519 AAAA, comment: new }
  state: *keys
  expect:
    { status: changed, after: { files: { /root/.ssh/authorized_keys: { content: "# mine\nssh-ed25519 AAAA new\nno-pty ssh-rsa BBBB other one\n" } } } }
- name: changes options in place
  params: { user: root, key: ssh-ed25519 AAAA me, key_options: 'from="10.0.0.0/8, x",no-pty' }
  state: *keys
  expect:
    { status: changed, after: { files: { /root/.ssh/authorized_keys: { content: "# mine\nfrom=\"10.0.0.0/8, x\",no-pty ssh-ed25519 AAAA me\nno-pty ssh-rsa BBBB other one\n" } } } }
- name: removes all other lines
  params: { user: root, key: "ssh-ed25519 CCCC\n# why\nssh-ed25519 AAAA me\n", exclusive: true }
  state: *keys
  expect:
    { status: changed, after: { files: { /root/.ssh/authorized_keys: { content: "ssh-ed25519 AAAA me\nssh-ed25519 CCCC\n" } } } }
- name: removes a key
  params: { user: root, key: ssh-rsa BBBB, state: absent }
  state: *keys
  expect:
    { status: changed, after: { files: { /root/.ssh/authorized_keys: { content: "# mine\nssh-ed25519 AAAA me\n" } } } }
- name: has nothing to remove
  params: { user: root, key: ssh-rsa DDDD, state: absent }
  state: *keys
  expect: { status: ok }
- name: refuses what is no key
  params: { user: root, key: nonsense }
  expect: { status: failed, message: "invalid key specified: nonsense" }
- name: refuses an address
  params: { user: root, key: "https://example.org/keys" }
  expect: { status: failed, message: "key cannot be an address: fetch the keys first, and give their text" }
- name: needs the user
  params: { user: nobody-here, key: ssh-rsa AAAA }
  expect: { status: failed, message: Failed to lookup user nobody-here }
- name: makes a missing folder that it does not manage
  params: { user: root, key: ssh-rsa AAAA, path: /etc/keys/root, manage_dir: false }
  expect: { status: changed, after: { files: { /etc/keys: { mode: "0755", owner: root } } } }
- name: writes a key that is given twice once
  params: { user: root, key: "ssh-rsa AAAA one\nssh-rsa AAAA two" }
  expect: { status: changed, result: { state: present }, after: { files: { /root/.ssh/authorized_keys: { content: "ssh-rsa AAAA two\n" } } } }
- name: takes options in any order
  params: { user: root, key: ssh-rsa AAAA, key_options: 'no-pty,from="a,b"' }
  state: { files: { /root/.ssh/authorized_keys: { content: "from=\"a,b\",no-pty ssh-rsa AAAA\n" } } }
  expect: { status: ok }
- name: leaves a key that is commented out
  params: { user: root, key: ssh-rsa AAAA, state: absent }
  state: { files: { /root/.ssh/authorized_keys: { content: "# ssh-rsa AAAA\n" } } }
  expect: { status: ok }
