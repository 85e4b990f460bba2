- name: trusts a key by its data
  params: { data: KEY }
  state:
    asks:
      - { match: "apt-key adv --with-colons", stdout: "" }
      - { match: "gpg --batch", stdout: "pub:-:255:22:AAAABBBBCCCCDDDD:\nfpr:::::::::0123456789ABCDEF01234567AAAABBBBCCCCDDDD:\n" }
  expect:
    status: changed
    changes: [trust the key 0123456789ABCDEF01234567AAAABBBBCCCCDDDD]
    script: ["| apt-key add -"]
    result: { key_id: AAAABBBBCCCCDDDD, short_id: CCCCDDDD, fp: 0123456789ABCDEF01234567AAAABBBBCCCCDDDD }
- name: leaves a key that is trusted, by a short id in any case
  params: { id: "0xccccdddd", url: "https://e.org/k" }
  state: { asks: [{ match: "apt-key adv", stdout: "fpr:::::::::0123456789ABCDEF01234567AAAABBBBCCCCDDDD:\n" }] }
  expect: { status: ok }
- name: asks a server of keys
  params: { id: CCCCDDDD, keyserver: keys.e.org }
  state: { asks: [{ match: "apt-key adv", stdout: "" }] }
  expect: { status: changed, script: ["--keyserver keys.e.org --recv CCCCDDDD"] }
- name: removes a key from a ring of its own
  params: { id: CCCCDDDD, keyring: /etc/apt/x.gpg, state: absent }
  state: { asks: [{ match: "apt-key --keyring /etc/apt/x.gpg adv", stdout: "fpr:::::::::0123456789ABCDEF01234567AAAABBBBCCCCDDDD:\n" }] }
  expect: { status: changed, script: ["apt-key --keyring /etc/apt/x.gpg del CCCCDDDD"] }
- name: refuses a key that is another one
  params: { id: "11112222", data: KEY }
  state:
    asks:
      - { match: "apt-key adv", stdout: "" }
      - { match: "gpg --batch", stdout: "fpr:::::::::0123456789ABCDEF01234567AAAABBBBCCCCDDDD:\n" }
  expect: { status: failed, message: "the key that was given is not 11112222" }
- name: says what to do where apt-key is gone
  params: { data: KEY }
  state: { programs: [] }
  expect: { status: failed, message: /deb822_repository/ }
