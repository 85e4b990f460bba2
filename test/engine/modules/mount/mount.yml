- name: adds an entry, with blanks as numbers
  params: { path: /m/a b, src: "LABEL=my disk", fstype: ext4, state: present }
  state: { files: { /etc/fstab: { content: "# top\n" } } }
  expect:
    status: changed
    result: { name: /m/a b, opts: defaults, boot: "yes", fstab: /etc/fstab, dump: "0" }
    after: { files: { /etc/fstab: { content: "# top\nLABEL=my\\040disk /m/a\\040b ext4 defaults 0 0\n" } } }
- name: replaces an entry and leaves the others as they are spaced
  params: { path: /m, src: tmpfs, fstype: tmpfs, opts: size=1m, dump: "1", passno: "2", state: present, boot: false }
  state: { files: { /etc/fstab: { content: "a\t/a ext4  defaults 0 1\nx /m ext4 defaults 0 0\n" } } }
  expect: { status: changed, after: { files: { /etc/fstab: { content: "a\t/a ext4  defaults 0 1\ntmpfs /m tmpfs size=1m,noauto 1 2\n" } } } }
- name: leaves an entry that says the same
  params: { path: /m/, src: tmpfs, fstype: tmpfs, state: present }
  state: { files: { /etc/fstab: { content: "tmpfs\t/m\ttmpfs\tdefaults\n" } } }
  expect: { status: ok }
- name: tells entries of swap apart by their sources
  params: { path: none, src: /dev/b, fstype: swap, opts: sw, state: present }
  state: { files: { /etc/fstab: { content: "/dev/a none swap sw 0 0\n" } } }
  expect: { status: changed, after: { files: { /etc/fstab: { content: "/dev/a none swap sw 0 0\n/dev/b none swap sw 0 0\n" } } } }
- name: mounts it, and puts the table back when that fails
  params: { path: /m, src: tmpfs, fstype: tmpfs, state: mounted }
  state: { files: { /etc/fstab: { content: "# top\n" } }, asks: [{ match: /proc/self/mounts, stdout: "x / ext4 rw 0 0\n" }] }
  expect:
    status: changed
    changes: [create directory /m, write /etc/fstab, mount /m]
    script: ["mount /m >&2 ||", "printf %s '# top\n' > /etc/fstab", rmdir -- /m]
- name: leaves what is mounted and in the table
  params: { path: /m, src: tmpfs, fstype: tmpfs, state: mounted }
  state: { files: { /etc/fstab: { content: "tmpfs /m tmpfs defaults 0 0\n" } }, asks: [{ match: mounts, stdout: "tmpfs /m tmpfs rw 0 0\n" }] }
  expect: { status: ok }
- name: remounts with other options
  params: { path: /m, src: tmpfs, fstype: tmpfs, opts: size=2m, state: mounted }
  state: { files: { /etc/fstab: { content: "tmpfs /m tmpfs defaults 0 0\n" } }, asks: [{ match: mounts, stdout: "tmpfs /m tmpfs rw 0 0\n" }] }
  expect: { status: changed, changes: [write /etc/fstab, remount /m], script: ["remount,size=2m"] }
- name: unmounts
  params: { path: /m, state: unmounted }
  state: { asks: [{ match: mounts, stdout: "tmpfs /m tmpfs rw 0 0\n" }] }
  expect: { status: changed, changes: [unmount /m] }
- name: takes it away with its folder
  params: { path: /m, state: absent }
  state: { files: { /m: { type: directory }, /etc/fstab: { content: "tmpfs /m tmpfs defaults 0 0\n" } }, asks: [{ match: mounts, stdout: "tmpfs /m tmpfs rw 0 0\n" }] }
  expect: { status: changed, changes: [write /etc/fstab, unmount /m, remove /m], after: { files: { /m: null, /etc/fstab: { content: "" } } } }
- name: takes the entry away and leaves it mounted
  params: { path: /m, state: absent_from_fstab }
  state: { files: { /etc/fstab: { content: "tmpfs /m tmpfs defaults 0 0\n" } } }
  expect: { status: changed, changes: [write /etc/fstab] }
- name: mounts without the table
  params: { path: /m, src: tmpfs, fstype: tmpfs, opts: size=1m, state: ephemeral }
  state: { files: { /m: { type: directory } }, asks: [{ match: mounts, stdout: "" }] }
  expect: { status: changed, script: ["mount -t tmpfs -o size=1m -- tmpfs /m"], again: changed }
- name: cannot remount what is not mounted
  params: { path: /m, state: remounted }
  state: { asks: [{ match: mounts, stdout: "" }] }
  expect: { status: failed, message: /m is not mounted }
- name: needs a source
  params: { path: /m, state: mounted }
  expect: { status: failed, message: "state mounted needs src and fstype" }
