- name: imports the key that it has checked
  params: { key: /root/k, fingerprint: "aaaa 1111 2222 3333" }
  state: &key
    files: { /root/k: { content: KEY } }
    asks: [{ match: with-colons, stdout: "fpr:::::::::AAAA111122223333:\n" }, { match: gpg-pubkey, stdout: "deadbeef\n" }]
  expect: { status: changed, script: ["echo S0VZ | base64 -d", rpm --import] }
- name: refuses another fingerprint
  params: { key: /root/k, fingerprint: BBBB }
  state: *key
  expect: { status: failed, message: "the key has the fingerprint AAAA111122223333, not BBBB" }
- name: removes a key by its id
  params: { key: "0xDEADBEEF", state: absent }
  state: *key
  expect: { status: changed, script: [rpm --erase --allmatches gpg-pubkey-deadbeef] }
