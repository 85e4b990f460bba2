- name: clones a repository
  params: { repo: https://h/r, dest: /srv/r }
  state: { asks: [{ match: "ls-remote -- https://h/r", stdout: "none\naaaa\tHEAD\naaaa\trefs/heads/main\n" }] }
  expect:
    status: changed
    changes: [clone https://h/r in /srv/r]
    result: { before: null, after: aaaa }
    script: ["clone -q --origin origin -- https://h/r /srv/r"]
    diffs: [{ before: "", after: "aaaa\n" }]
    again: changed
- name: leaves a clone that has the commit
  params: { repo: https://h/r, dest: /srv/r }
  state: &there
    asks:
      - match: "ls-remote -- https://h/r"
        stdout: "there\naaaa\n\nhttps://h/r\n\naaaa\naaaa\tHEAD\naaaa\trefs/heads/main\nbbbb\trefs/heads/dev\ncccc\trefs/tags/v1\ndddd\trefs/tags/v1^{}\n"
  expect: { status: ok, result: { before: aaaa, after: aaaa, remote_url_changed: false } }
- name: goes to a branch
  params: { repo: https://h/r, dest: /srv/r, version: dev }
  state: *there
  expect: { status: changed, result: { before: aaaa, after: bbbb }, script: [b=dev], again: changed }
- name: goes to the commit of a tag
  params: { repo: https://h/r, dest: /srv/r, version: v1 }
  state: *there
  expect: { status: changed, result: { after: dddd }, script: [checkout -q --force --detach refs/tags/v1], again: changed }
- name: goes to a commit
  params: { repo: https://h/r, dest: /srv/r, version: 0123456789012345678901234567890123456789 }
  state: *there
  expect: { status: changed, result: { after: "0123456789012345678901234567890123456789" }, again: changed }
- name: does not know a version in check mode that the remote lacks
  params: { repo: https://h/r, dest: /srv/r, version: nothere }
  state: *there
  expect: { status: unknown, message: "the repository https://h/r has no branch, tag or commit nothere" }
- name: leaves a clone when it shall not be updated
  params: { repo: https://h/r, dest: /srv/r, version: dev, update: false }
  state: *there
  expect: { status: ok, result: { before: aaaa, after: aaaa } }
- name: clones nothing when it shall not
  params: { repo: https://h/r, dest: /srv/r, clone: false }
  state: { asks: [{ match: ls-remote, stdout: "none\naaaa\tHEAD\n" }] }
  expect: { status: changed, result: { before: null, after: aaaa }, changes: [], again: changed }
- name: refuses local modifications
  params: { repo: https://h/r, dest: /srv/r }
  state: { asks: [{ match: ls-remote, stdout: "there\naaaa\n M f\nhttps://h/r\n\naaaa\naaaa\tHEAD\n" }] }
  expect: { status: failed, message: "Local modifications exist in the destination: /srv/r (force=no)." }
- name: throws them away with force
  params: { repo: https://h/r, dest: /srv/r, force: true }
  state: { asks: [{ match: ls-remote, stdout: "there\naaaa\n M f\nhttps://h/r\n\naaaa\naaaa\tHEAD\n" }] }
  expect: { status: changed, script: [reset -q --hard], again: changed }
- name: tells another address of the remote
  params: { repo: https://h/r, dest: /srv/r }
  state: { asks: [{ match: ls-remote, stdout: "there\naaaa\n\nhttps://h/old\n\naaaa\naaaa\tHEAD\n" }] }
  expect: { status: changed, result: { remote_url_changed: true }, again: changed }
- name: brings submodules to their commits
  params: { repo: https://h/r, dest: /srv/r }
  state: { asks: [{ match: ls-remote, stdout: "there\naaaa\n\nhttps://h/r\n-1234 sub\naaaa\naaaa\tHEAD\n" }] }
  expect: { status: changed, script: [submodule update], again: changed }
- name: clones bare, shallow, by a key and under a name
  params:
    { repo: "git@h:r", dest: /srv/r, bare: true, depth: 1, version: main, remote: up, key_file: "/k y", accept_hostkey: true, single_branch: true }
  state: { asks: [{ match: ls-remote, stdout: "none\naaaa\trefs/heads/main\n" }] }
  expect:
    status: changed
    script:
      - clone -q --origin up --bare --depth 1 --single-branch --branch main -- git@h:r /srv/r
      - StrictHostKeyChecking=accept-new
    again: changed
- name: takes no version for an option
  params: { repo: https://h/r, dest: /srv/r, version: --upload-pack=x }
  expect: { status: failed, message: version must not begin with a dash }
- name: tells that there is no git
  params: { repo: https://h/r, dest: /srv/r }
  state: { asks: [{ match: ls-remote, rc: 9, stderr: "the host needs git\n" }] }
  expect: { status: failed, message: the host needs git }
