- name: makes a folder and the folders above it
  params: { path: /srv/a/b, state: directory, mode: "0750" }
  expect:
    status: changed
    changes: [create directory /srv/a, create directory /srv/a/b]
    result: { path: /srv/a/b, state: directory, mode: "0750", owner: root }
    diffs:
      [{ before: "path: /srv/a/b\nstate: absent\n", after: "path: /srv/a/b\nstate: directory\n" }]
    after: { files: { /srv/a: { mode: "0750" }, /srv/a/b: { type: directory, mode: "0750" } } }
- name: leaves a folder that is as wanted
  params: { path: /srv/a, state: directory, mode: "0755", owner: root }
  state: { files: { /srv/a: { type: directory } } }
  expect: { status: ok, changes: [], result: { path: /srv/a, state: directory, mode: "0755" } }
- name: takes the names dest and name for the path
  params: { dest: /srv/a, state: directory }
  expect: { status: changed }
- name: takes a trailing slash
  params: { name: /srv/a/, state: directory }
  expect: { status: changed, changes: [create directory /srv/a] }
- name: sets the mode of a folder
  params: { path: /srv/a, state: directory, mode: "u=rwx,g=rx,o=" }
  state: { files: { /srv/a: { type: directory } } }
  expect:
    {
      status: changed,
      diffs: [{ before: "mode: 0755\n", after: "mode: 0750\n" }],
      script: [chmod 00750],
    }
- name: gives execution by X to folders
  params: { path: /srv/a, state: directory, mode: "a+X" }
  state: { files: { /srv/a: { type: directory, mode: "0644" } } }
  expect: { status: changed, after: { files: { /srv/a: { mode: "0755" } } } }
- name: gives no execution by X to files that nobody may run
  params: { path: /srv/a, mode: "a+X" }
  state: { files: { /srv/a: { content: x, mode: "0644" } } }
  expect: { status: ok }
- name: sets the sticky and the set-id bits
  params: { path: /srv/a, state: directory, mode: "3775" }
  state: { files: { /srv/a: { type: directory } } }
  expect: { status: changed, after: { files: { /srv/a: { mode: "3775" } } } }
- name: clears the set-id bit of a folder when an assignment does not name it
  params: { path: /srv/a, state: directory, mode: "g=rx" }
  state: { files: { /srv/a: { type: directory, mode: "2775" } } }
  expect: { status: changed, after: { files: { /srv/a: { mode: "0755" } } } }
- name: fails where a folder shall be and a file is
  params: { path: /srv/a, state: directory }
  state: { files: { /srv/a: { content: x } } }
  expect: { status: failed, message: /\/srv\/a already exists as a file/ }
- name: accepts a link to a folder as a folder
  params: { path: /srv/link, state: directory }
  state: { files: { /srv/link: { target: real }, /srv/real: { type: directory } } }
  expect: { status: ok }
- name: sets attributes of the folder that a link points to
  params: { path: /srv/link, state: directory, mode: "0700" }
  state: { files: { /srv/link: { target: real }, /srv/real: { type: directory } } }
  expect:
    {
      status: changed,
      after: { files: { /srv/real: { mode: "0700" }, /srv/link: { type: link } } },
    }
- name: removes a file
  params: { path: /srv/a, state: absent }
  state: { files: { /srv/a: { content: x } } }
  expect:
    {
      status: changed,
      changes: [remove /srv/a],
      result: { path: /srv/a, state: absent },
      after: { files: { /srv/a: null } },
    }
- name: removes a folder with all below it
  params: { path: /srv/a, state: absent }
  state: { files: { /srv/a/b/c: { content: x } } }
  expect:
    {
      status: changed,
      script: ["rm -rf -- /srv/a"],
      after: { files: { /srv/a: null, /srv/a/b: null, /srv/a/b/c: null } },
    }
- name: removes a link and not its target
  params: { path: /srv/link, state: absent }
  state: { files: { /srv/link: { target: /srv/real }, /srv/real/x: { content: x } } }
  expect:
    {
      status: changed,
      script: ["rm -f -- /srv/link"],
      after: { files: { /srv/link: null, /srv/real/x: { content: x } } },
    }
- name: removes a link that points to nothing
  params: { path: /srv/link, state: absent }
  state: { files: { /srv/link: { target: /srv/none } } }
  expect: { status: changed, after: { files: { /srv/link: null } } }
- name: finds nothing to remove
  params: { path: /srv/a, state: absent }
  expect: { status: ok, result: { path: /srv/a, state: absent } }
- name: makes a file by touching it
  params: { path: /srv/a, state: touch, mode: "0600" }
  expect:
    {
      status: changed,
      result: { dest: /srv/a, state: file, size: 0, mode: "0600" },
      again: changed,
      after: { files: { /srv/a: { content: "", mode: "0600" } } },
    }
- name: changes by touching what is there
  params: { path: /srv/a, state: touch }
  state: { files: { /srv/a: { content: x } } }
  expect: { status: changed, again: changed, changes: [touch /srv/a] }
- name: touches nothing when both times are preserved
  params: { path: /srv/a, state: touch, access_time: preserve, modification_time: preserve }
  state: { files: { /srv/a: { content: x } } }
  expect: { status: ok, changes: [] }
- name: makes what is missing even when both times are preserved
  params: { path: /srv/a, state: touch, access_time: preserve, modification_time: preserve }
  expect: { status: changed, after: { files: { /srv/a: { content: "" } } } }
- name: sets one time alone
  params: { path: /srv/a, state: touch, access_time: preserve }
  state: { files: { /srv/a: { content: x } } }
  expect: { status: changed, again: changed, script: [touch -h -m] }
- name: sets a time that is written out
  params:
    { path: /srv/a, state: touch, modification_time: "202001020304.05", access_time: preserve }
  state: { files: { /srv/a: { content: x } }, asks: [{ match: date -d, stdout: "1577934245\n" }] }
  expect: { status: changed, script: ["-d '2020-01-02 03:04:05'"] }
- name: finds a time that is set already
  params:
    { path: /srv/a, state: touch, modification_time: "202001020304.05", access_time: preserve }
  state:
    {
      files: { /srv/a: { content: x, times: 1577934245 } },
      asks: [{ match: date -d, stdout: "1577934245\n" }],
    }
  expect: { status: ok }
- name: fails to touch below a missing folder
  params: { path: /srv/none/a, state: touch }
  expect: { status: failed, message: /could not touch target/ }
- name: only looks when nothing but a path is given
  params: { path: /srv/a }
  state: { files: { /srv/a: { content: x } } }
  expect: { status: ok, result: { path: /srv/a, state: file, size: 1 } }
- name: fails for a file that is not there
  params: { path: /srv/a, state: file }
  expect: { status: failed, message: "file (/srv/a) is absent, cannot continue" }
- name: fails for a file that is a folder
  params: { path: /srv/a, state: file }
  state: { files: { /srv/a: { type: directory } } }
  expect: { status: failed, message: "file (/srv/a) is directory, cannot continue" }
- name: sets the owner of a file
  params: { path: /srv/a, owner: ada, group: users }
  state:
    {
      files: { /srv/a: { content: x } },
      users: { ada: { uid: 1001 } },
      groups: { users: { gid: 100 } },
    }
  expect:
    status: changed
    script: ["chown 1001:100 -- /srv/a"]
    diffs: [{ before: "owner: 0\ngroup: 0\n", after: "owner: 1001\ngroup: 100\n" }]
    after: { files: { /srv/a: { owner: ada, group: users } } }
- name: sets the owner of a link's target
  params: { path: /srv/link, owner: ada }
  state: { files: { /srv/link: { target: real }, /srv/real: { content: x } }, users: { ada: {} } }
  expect:
    { status: changed, after: { files: { /srv/real: { owner: ada }, /srv/link: { owner: root } } } }
- name: without follow sets the owner of the link itself
  params: { path: /srv/link, owner: ada, follow: false }
  state: { files: { /srv/link: { target: real }, /srv/real: { content: x } }, users: { ada: {} } }
  expect:
    {
      status: changed,
      script: [chown -h],
      after: { files: { /srv/real: { owner: root }, /srv/link: { owner: ada, type: link } } },
    }
- name: makes a folder for a user that the same run makes
  params: { path: /srv/a, state: directory, owner: ada, group: ada }
  given: [{ user: { name: ada, uid: 1700 } }]
  expect:
    {
      status: changed,
      result: { uid: 1700, owner: ada },
      after: { files: { /srv/a: { owner: ada } } },
    }
- name: does not know what a command that was not run has made
  params: { path: /srv/a, state: absent }
  given: []
  state: { files: { /srv/a: { content: x } } }
  expect: { status: changed }
- name: sets attributes of all below a folder
  params: { path: /srv/a, state: directory, recurse: true, owner: ada, mode: "0700" }
  state:
    {
      files: { /srv/a: { type: directory, mode: "0700", owner: ada }, /srv/a/x: { content: x } },
      users: { ada: {} },
    }
  expect: { status: changed, after: { files: { /srv/a/x: { owner: ada, mode: "0700" } } } }
- name: leaves a folder whose content is as wanted
  params: { path: /srv/a, state: directory, recurse: true, mode: "0700" }
  state:
    {
      files:
        {
          /srv/a: { type: directory, mode: "0700" },
          /srv/a/b/c: { content: x, mode: "0700" },
          /srv/a/b: { type: directory, mode: "0700" },
        },
    }
  expect: { status: ok }
- name: sees files that the same run writes below a folder
  params: { path: /srv/a, state: directory, recurse: true, mode: "0700" }
  state: { files: { /srv/a: { type: directory, mode: "0700" } } }
  given: [{ copy: { content: x, dest: /srv/a/x } }]
  expect: { status: changed }
- name: takes a folder for granted with recurse
  params: { path: /srv/new, recurse: true }
  expect: { status: changed, changes: [create directory /srv/new] }
- name: refuses recurse for a file
  params: { path: /srv/a, recurse: true }
  state: { files: { /srv/a: { content: x } } }
  expect: { status: failed, message: recurse is for state directory }
- name: refuses a source without a link
  params: { path: /srv/a, src: /srv/b }
  state: { files: { /srv/a: { content: x } } }
  expect: { status: failed, message: src is for state link or hard }
- name: fails for a link to nothing
  params: { path: /srv/link, state: file }
  state: { files: { /srv/link: { target: none } } }
  expect: { status: failed, message: "file (/srv/none) is absent, cannot continue" }
