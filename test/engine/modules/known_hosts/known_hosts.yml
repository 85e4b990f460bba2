- name: adds a key and makes the file
  params: { name: h.example, key: h.example ssh-ed25519 AAAA, path: /root/.ssh/known_hosts }
  expect:
    { status: changed, after: { files: { /root/.ssh/known_hosts: { content: "h.example ssh-ed25519 AAAA\n" } } } }
- name: leaves a key that is there
  params: { name: h.example, key: h.example ssh-ed25519 AAAA }
  state: &known { files: { /root/.ssh/known_hosts: { content: "# c\nh.example ssh-ed25519 AAAA\nh.example ssh-rsa BBBB\ni.example ssh-rsa CCCC" } } }
  expect: { status: ok }
- name: puts another key of the type in its place
  params: { name: h.example, key: h.example ssh-ed25519 DDDD }
  state: *known
  expect:
    { status: changed, after: { files: { /root/.ssh/known_hosts: { content: "# c\nh.example ssh-rsa BBBB\ni.example ssh-rsa CCCC\nh.example ssh-ed25519 DDDD\n" } } } }
- name: removes a host
  params: { name: h.example, state: absent }
  state: *known
  expect: { status: changed, after: { files: { /root/.ssh/known_hosts: { content: "# c\ni.example ssh-rsa CCCC" } } } }
- name: removes one key of a host
  params: { name: h.example, key: h.example ssh-rsa BBBB, state: absent }
  state: *known
  expect:
    { status: changed, after: { files: { /root/.ssh/known_hosts: { content: "# c\nh.example ssh-ed25519 AAAA\ni.example ssh-rsa CCCC" } } } }
- name: finds a hashed name
  params: { name: h.example, state: absent }
  state: { files: { /root/.ssh/known_hosts: { content: "|1|c2FsdA==|sQyo0AzJUR9Q1X6mVZkKQ2vRcdQ= ssh-rsa AAAA\n" } } }
  expect: { status: ok }
- name: hashes a name that stands in clear
  params: { name: h.example, key: h.example ssh-ed25519 AAAA, hash_host: true }
  state: *known
  expect: { status: changed, script: ["|1|"] }
- name: needs a key to add
  params: { name: h.example }
  expect: { status: failed, message: No key specified when adding a host }
- name: refuses the key of another host
  params: { name: h.example, key: x.example ssh-rsa AAAA }
  expect: { status: failed, message: '/Host parameter "h.example" does not match/' }
- name: refuses what is no line
  params: { name: h.example, key: AAAA }
  expect: { status: failed, message: "key must be a line with names, type and key, not AAAA" }
