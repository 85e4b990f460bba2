- name: makes keys where none are, without a comment
  params: { path: /etc/k, size: 2048 }
  answers: [{ stdout: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f \n" }]
  expect:
    status: changed
    script: ["ssh-keygen -q -t rsa -b 2048 -N '' -C '' -f", 'mv -f -- "$d/key" /etc/k']
    result:
      filename: /etc/k
      type: rsa
      size: 2048
      comment: ""
      public_key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f"
      fingerprint: SHA256:ZkAslGjFiUHdGf/WUL8rQvkib4PTvQatUV0OUQSncCA
- name: gives new keys the owner and mode that are wanted
  params: { path: /etc/k, type: ed25519, mode: "0640", comment: two words }
  expect:
    status: changed
    script: ["-t ed25519 -N '' -C 'two words'", 'chmod 00640 "$d/key"', 'chmod 00640 "$d/key.pub"']
- name: makes no keys in a folder that is not there
  params: { path: /etc/none/k }
  expect: { status: failed, message: /etc/none is not a directory }
- name: leaves a key of the wanted type, and tells its fingerprint
  params: { path: /etc/k, type: ed25519, size: 4096 }
  state: &ed
    files: &files
      /etc/k: { content: secret, mode: "0600" }
      /etc/k.pub: { content: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f me@here\n" }
    asks: &asks [{ match: "^LC_ALL=C ssh-keygen -y -P '' -f /etc/k <", stdout: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f\n" }]
  expect:
    status: ok
    result:
      type: ed25519
      size: 256
      comment: me@here
      public_key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f"
      fingerprint: SHA256:ZkAslGjFiUHdGf/WUL8rQvkib4PTvQatUV0OUQSncCA
- name: makes a key of another type anew, and keeps the modes
  params: { path: /etc/k, type: ecdsa, size: 384 }
  state: *ed
  expect: { status: changed, script: ["-t ecdsa -b 384", 'chmod 00600 "$d/key"'] }
- name: makes a key of another size anew
  params: { path: /etc/k, size: 3072 }
  state: &rsa
    files: *files
    asks: [{ match: ssh-keygen -y, stdout: "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAAAgQDAAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQ==\n" }]
  expect: { status: changed, script: ["-t rsa -b 3072"] }
- name: fails for a key of another size where it shall
  params: { path: /etc/k, regenerate: fail }
  state: *rsa
  expect: { status: failed, message: "/etc/k is rsa with 1024 bits, not rsa with 4096" }
- name: never makes a key anew that can be read
  params: { path: /etc/k, type: ecdsa, regenerate: never }
  state: *ed
  expect: { status: ok, result: { type: ecdsa } }
- name: knows the size of a curve
  params: { path: /etc/k, type: ecdsa, regenerate: fail }
  state:
    files: { /etc/k: { content: s }, /etc/k.pub: { content: "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAAAJBAAAAAAAAAAA c\n" } }
    asks: [{ match: ssh-keygen -y, stdout: "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAAAJBAAAAAAAAAAA\n" }]
  expect: { status: ok, result: { size: 256, comment: c } }
- name: leaves a key that cannot be read, and fails
  params: { path: /etc/k }
  state: &broken { files: *files, asks: [{ match: ssh-keygen -y, rc: 255 }] }
  expect: { status: failed, message: /cannot be read/ }
- name: makes a key anew that cannot be read where that is wanted
  params: { path: /etc/k, regenerate: full_idempotence }
  state: *broken
  expect: { status: changed, script: ["-t rsa -b 4096"] }
- name: makes a key anew with force
  params: { path: /etc/k, type: ed25519, force: true }
  state: *ed
  expect: { status: changed, again: changed }
- name: writes a public key that is missing
  params: { path: /etc/k, type: ed25519, regenerate: never }
  state: { files: { /etc/k: { content: s, mode: "0600" } }, asks: *asks }
  expect:
    status: changed
    after: { files: { /etc/k.pub: { content: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f \n", mode: "0644" } } }
- name: writes a public key anew that is another one's
  params: { path: /etc/k, type: ed25519 }
  state:
    files: { /etc/k: { content: s }, /etc/k.pub: { content: "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAAAJBAAAAAAAAAAA c\n" } }
    asks: *asks
  expect:
    status: changed
    after: { files: { /etc/k.pub: { content: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f \n" } } }
- name: changes the comment and leaves the key
  params: { path: /etc/k, type: ed25519, comment: other words }
  state: *ed
  expect:
    status: changed
    script: ["ssh-keygen -q -c -C 'other words' -P '' -f /etc/k"]
    after: { files: { /etc/k.pub: { content: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f other words\n" } } }
- name: changes the modes of both files
  params: { path: /etc/k, type: ed25519, mode: "0400" }
  state: *ed
  expect:
    status: changed
    after: { files: { /etc/k: { mode: "0400" }, /etc/k.pub: { mode: "0400" } } }
    again: unknown
- name: takes both files away
  params: { path: /etc/k, state: absent }
  state: *ed
  expect: { status: changed, changes: [remove /etc/k, remove /etc/k.pub] }
- name: has nothing to take away
  params: { path: /etc/k, state: absent }
  expect: { status: ok, result: { filename: /etc/k, public_key: "" } }
- name: does not replace a folder
  params: { path: /etc, force: true }
  expect: { status: failed, message: /etc is a directory }
- name: refuses a size that no curve has
  params: { path: /etc/k, type: ecdsa, size: 300 }
  expect: { status: failed, message: "an ecdsa key must have 256, 384 or 521 bits" }
- name: refuses an rsa key that is too small
  params: { path: /etc/k, size: 512 }
  expect: { status: failed, message: an rsa key must have at least 1024 bits }
- name: refuses a comment of two lines
  params: { path: /etc/k, comment: "a\nb" }
  expect: { status: failed, message: comment must be one line }
- name: fails without ssh-keygen
  params: { path: /etc/k }
  state: { programs: [] }
  expect: { status: failed, message: the host has no program ssh-keygen }
- name: leaves a key that this run makes, and tells that it is not made yet
  given: [{ openssh_keypair: { path: /etc/k, size: 2048, comment: mine } }]
  params: { path: /etc/k, size: 2048 }
  expect: { status: ok, result: { comment: mine } }
- name: changes the comment of a key that this run makes
  given: [{ openssh_keypair: { path: /etc/k, size: 2048 } }]
  params: { path: /etc/k, size: 2048, comment: mine }
  expect: { status: changed, changes: [write the comment of /etc/k] }
- name: makes a key of another size anew that this run makes
  given: [{ openssh_keypair: { path: /etc/k, size: 2048 } }]
  params: { path: /etc/k, size: 3072 }
  expect: { status: changed, changes: [make an SSH key pair at /etc/k] }
- name: cannot tell what a file is that an earlier task writes
  given: [{ copy: { dest: /etc/k, content: some } }]
  params: { path: /etc/k }
  expect: { status: unknown, message: /etc/k is written before }
