- name: adds a second authority beside the first
  params: { path: /etc/hosts.ssh, name: "*.example", key: "@cert-authority *.example ssh-rsa BBBB" }
  state: { files: { /etc/hosts.ssh: { content: "@cert-authority *.example ssh-rsa AAAA\n" } } }
  expect: { status: changed, after: { files: { /etc/hosts.ssh: { content: "@cert-authority *.example ssh-rsa AAAA\n@cert-authority *.example ssh-rsa BBBB\n" } } } }
- name: adds a second revocation beside the first
  params: { path: /etc/hosts.ssh, name: h.example, key: "@revoked h.example ssh-rsa CCCC" }
  state: { files: { /etc/hosts.ssh: { content: "@cert-authority *.example ssh-rsa AAAA\n@revoked h.example ssh-rsa BBBB\n" } } }
  expect: { status: changed, after: { files: { /etc/hosts.ssh: { content: "@cert-authority *.example ssh-rsa AAAA\n@revoked h.example ssh-rsa BBBB\n@revoked h.example ssh-rsa CCCC\n" } } } }
- name: removes a host, but not its authorities and revocations
  params: { path: /etc/hosts.ssh, name: h.example, state: absent }
  state: { files: { /etc/hosts.ssh: { content: "@cert-authority *.example ssh-rsa AAAA\n@revoked h.example ssh-rsa BBBB\nh.example ssh-rsa CCCC\n" } } }
  expect: { status: changed, after: { files: { /etc/hosts.ssh: { content: "@cert-authority *.example ssh-rsa AAAA\n@revoked h.example ssh-rsa BBBB\n" } } } }
- name: removes no revocation with the key that it revokes
  params: { path: /etc/hosts.ssh, name: h.example, key: h.example ssh-rsa BBBB, state: absent }
  state: { files: { /etc/hosts.ssh: { content: "@cert-authority *.example ssh-rsa AAAA\n@revoked h.example ssh-rsa BBBB\n" } } }
  expect: { status: ok }
- name: removes the host's key of the given type
  params: { path: /etc/hosts.ssh, name: h.example, key: h.example ssh-rsa BBBB, state: absent }
  state: { files: { /etc/hosts.ssh: { content: "h.example ssh-rsa AAAA\n" } } }
  expect: { status: changed, after: { files: { /etc/hosts.ssh: { content: "" } } } }
- name: adds an address to the names of a key
  params: { path: /etc/hosts.ssh, name: h.example, key: "h.example,10.0.0.1 ssh-rsa AAAA a  b" }
  state: { files: { /etc/hosts.ssh: { content: "h.example ssh-rsa AAAA\n" } } }
  expect: { status: changed, after: { files: { /etc/hosts.ssh: { content: "h.example,10.0.0.1 ssh-rsa AAAA a  b\n" } } } }
- name: leaves a key that is given with its name hashed
  params: { path: /etc/hosts.ssh, name: h.example, key: "|1|c2FsdA==|biOl4tRaGEu6UqBQ4CKWNdWG8Gg= ssh-rsa AAAA" }
  state: { files: { /etc/hosts.ssh: { content: "|1|c2FsdA==|biOl4tRaGEu6UqBQ4CKWNdWG8Gg= ssh-rsa AAAA\n" } } }
  expect: { status: ok }
- name: takes the output of ssh-keyscan
  params: { path: /etc/hosts.ssh, name: h.example, key: "# h.example:22\nh.example ssh-rsa AAAA\nh.example ssh-ed25519 BBBB\n" }
  state: { files: { /etc/hosts.ssh: { content: "h.example ssh-rsa CCCC\n" } } }
  expect: { status: changed, after: { files: { /etc/hosts.ssh: { content: "h.example ssh-rsa AAAA\nh.example ssh-ed25519 BBBB\n" } } } }
- name: replaces a link, and leaves its target
  params: { path: /etc/hosts.ssh, name: h.example, key: h.example ssh-rsa AAAA }
  state: { files: { /etc/hosts.ssh: { target: /srv/real }, /srv/real: { content: "# c\n", mode: "0600" } } }
  expect:
    status: changed
    result: { diff: { before: "# c\n", after: "# c\nh.example ssh-rsa AAAA\n" } }
    after: { files: { /etc/hosts.ssh: { type: file, mode: "0600" }, /srv/real: { content: "# c\n" } } }
