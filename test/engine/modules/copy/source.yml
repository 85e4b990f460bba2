# Files and folders of the controller, and of the host itself.
- name: copies a file of the controller
  params: { src: motd, dest: /etc/motd }
  controller: { motd: "welcome\n" }
  expect:
    {
      status: changed,
      result: { src: motd, dest: /etc/motd },
      after: { files: { /etc/motd: { content: "welcome\n", mode: "0644" } } },
    }
- name: puts it into a folder that is there under its own name
  params: { src: files/motd, dest: /etc }
  controller: { files/motd: hi }
  expect:
    {
      status: changed,
      result: { dest: /etc/motd },
      after: { files: { /etc/motd: { content: hi } } },
    }
- name: makes the folder that a trailing slash names
  params: { src: motd, dest: /srv/new/deep/ }
  controller: { motd: hi }
  expect:
    status: changed
    changes: [create directory /srv/new, create directory /srv/new/deep, write /srv/new/deep/motd]
    after:
      {
        files:
          { /srv/new/deep: { type: directory, mode: "0755" }, /srv/new/deep/motd: { content: hi } },
      }
- name: takes the mode of the source with preserve
  params: { src: motd, dest: /etc/motd, mode: preserve }
  controller: { motd: hi }
  expect: { status: changed, after: { files: { /etc/motd: { mode: "0750" } } } }
- name: copies a folder as a folder
  params: { src: site, dest: /srv }
  controller: { site/a: A, site/deep/b: B }
  expect:
    status: changed
    changes:
      [
        create directory /srv/site,
        write /srv/site/a,
        create directory /srv/site/deep,
        write /srv/site/deep/b,
      ]
    after: { files: { /srv/site/a: { content: A }, /srv/site/deep/b: { content: B } } }
- name: copies the content of a folder when its name ends with a slash
  params: { src: site/, dest: /srv/out }
  controller: { site/a: A }
  expect: { status: changed, changes: [create directory /srv/out, write /srv/out/a] }
- name: leaves a folder that has all files
  params: { src: site/, dest: /srv/out }
  controller: { site/a: A, site/b/c: C }
  state:
    {
      files:
        { /srv/out/a: { content: A }, /srv/out/b/c: { content: C }, /srv/out/more: { content: x } },
    }
  expect: { status: ok, changes: [] }
- name: writes only what differs in a folder
  params: { src: site/, dest: /srv/out, mode: "0644" }
  controller: { site/a: A, site/b: B }
  state: { files: { /srv/out/a: { content: A }, /srv/out/b: { content: old } } }
  expect: { status: changed, changes: [write /srv/out/b] }
- name: gives new folders the directory mode
  params: { src: site/, dest: /srv/out, directory_mode: "0700", mode: "0600" }
  controller: { site/a: A }
  expect:
    {
      status: changed,
      after: { files: { /srv/out: { mode: "0700" }, /srv/out/a: { mode: "0600" } } },
    }
- name: copies a file of the host
  params: { src: /srv/a, dest: /srv/b, remote_src: true }
  state: { files: { /srv/a: { content: A, mode: "0600" } } }
  expect: { status: changed, after: { files: { /srv/b: { content: A, mode: "0644" } } } }
- name: copies a file of the host with its mode
  params: { src: /srv/a, dest: /srv/b, remote_src: true, mode: preserve }
  state: { files: { /srv/a: { content: A, mode: "0640" } } }
  expect: { status: changed, after: { files: { /srv/b: { mode: "0640" } } } }
- name: copies a file of the host that the same run writes
  params: { src: /srv/a, dest: /srv/b, remote_src: true }
  given: [{ copy: { content: new, dest: /srv/a } }]
  expect: { status: changed, after: { files: { /srv/b: { content: new } } } }
- name: fails where a source of the host is missing
  params: { src: /srv/none, dest: /srv/b, remote_src: true }
  expect: { status: failed, message: Source /srv/none not found }
- name: copies a folder of the host
  params: { src: /srv/a, dest: /srv/b, remote_src: true }
  state: { files: { /srv/a/x: { content: X }, /srv/a/deep/y: { content: Y, mode: "0600" } } }
  expect:
    status: changed
    after: { files: { /srv/b/a/x: { content: X }, /srv/b/a/deep/y: { content: Y, mode: "0600" } } }
- name: copies the content of a folder of the host
  params: { src: /srv/a/, dest: /srv/b/, remote_src: true }
  state: { files: { /srv/a/x: { content: X }, /srv/a/deep/y: { content: Y } } }
  expect:
    status: changed
    after: { files: { /srv/b/x: { content: X }, /srv/b/deep/y: { content: Y } } }
- name: leaves a folder of the host that is copied already
  params: { src: /srv/a/, dest: /srv/b, remote_src: true }
  state: { files: { /srv/a/x: { content: X }, /srv/b/x: { content: X } } }
  expect: { status: ok }
- name: does not know a file that comes with a planned package
  params: { src: motd, dest: /etc/chrony/chrony.conf }
  controller: { motd: hi }
  state: { candidates: { chrony: "4.6" } }
  given: [{ apt: { name: chrony } }]
  expect: { status: unknown, message: /may come with the package chrony/ }
- name: refuses a source whose digest is another
  params: { src: motd, dest: /etc/motd, checksum: abc }
  controller: { motd: hi }
  expect: { status: failed, message: /^the checksum of motd is/ }
- name: leaves the owner of a backup that an earlier copy of the folder has made
  params: { src: /srv/a/, dest: /srv/b/, remote_src: true, backup: true, owner: root }
  state: { files: { /srv/a/x: { content: X }, /srv/b/x: { content: X }, "/srv/b/x.71.2026-01-02@03:04:05~": { content: old, owner: ada } } }
  expect: { status: ok }
