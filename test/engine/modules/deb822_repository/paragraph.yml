- name: writes a paragraph
  params: { name: My Repo, types: [deb, deb-src], uris: https://e.org/d, suites: trixie, components: [main, contrib], architectures: amd64, enabled: false, signed_by: /k.asc }
  expect:
    status: changed
    result: { dest: /etc/apt/sources.list.d/my-repo.sources }
    after:
      files:
        /etc/apt/sources.list.d/my-repo.sources:
          mode: "0644"
          content: "X-Repolib-Name: My Repo\nArchitectures: amd64\nComponents: main contrib\nEnabled: no\nSigned-By: /k.asc\nSuites: trixie\nTypes: deb deb-src\nURIs: https://e.org/d\n"
- name: indents a key within
  params: { name: a, uris: https://e.org/d, suites: ./, signed_by: "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nabc\n-----END PGP PUBLIC KEY BLOCK-----\n" }
  expect:
    status: changed
    after:
      files:
        /etc/apt/sources.list.d/a.sources:
          content: "X-Repolib-Name: a\nSigned-By:\n -----BEGIN PGP PUBLIC KEY BLOCK-----\n .\n abc\n -----END PGP PUBLIC KEY BLOCK-----\nSuites: ./\nTypes: deb\nURIs: https://e.org/d\n"
- name: fetches a key behind a URL into a file of its own
  params: { name: a, uris: https://e.org/d, suites: s, components: main, signed_by: "https://e.org/key.asc" }
  state: { asks: [{ match: "curl -fsSL .*https://e.org/key.asc.*base64", stdout: LS0tLS1CRUdJTiBQR1Ag }] }
  expect:
    status: changed
    result: { key_filename: /etc/apt/keyrings/a.asc }
    after: { files: { /etc/apt/keyrings/a.asc: { mode: "0644", content: "-----BEGIN PGP " }, /etc/apt/sources.list.d/a.sources: { content: "/Signed-By: .etc.apt.keyrings.a.asc/" } } }
- name: says when a key cannot be fetched
  params: { name: a, uris: https://e.org/d, suites: s, components: main, signed_by: "https://e.org/key.asc" }
  state: { asks: [{ match: curl, rc: 22, stderr: "404\n" }] }
  expect: { status: failed, message: "cannot fetch the key https://e.org/key.asc: 404" }
- name: leaves a paragraph that is as wanted
  params: { name: a, uris: https://e.org/d, suites: s, components: main }
  state: { files: { /etc/apt/sources.list.d/a.sources: { content: "X-Repolib-Name: a\nComponents: main\nSuites: s\nTypes: deb\nURIs: https://e.org/d\n" } } }
  expect: { status: ok }
- name: removes the paragraph and its key
  params: { name: a, state: absent }
  state: { files: { /etc/apt/sources.list.d/a.sources: { content: "x\n" }, /etc/apt/keyrings/a.gpg: { content: "x" } } }
  expect: { status: changed, after: { files: { /etc/apt/sources.list.d/a.sources: null, /etc/apt/keyrings/a.gpg: null } } }
- name: needs components
  params: { name: a, uris: https://e.org/d, suites: s }
  expect: { status: failed, message: /components are required/ }
