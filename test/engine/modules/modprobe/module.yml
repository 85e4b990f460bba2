- name: loads a module with its parameters
  params: { name: br_netfilter, params: "a=1 b=2" }
  state: { asks: [{ match: /proc/modules, stdout: "ext4\n" }] }
  expect: { status: changed, script: ["modprobe br_netfilter a=1 b=2"], result: { state: present, params: a=1 b=2 } }
- name: leaves one that is loaded, or part of the kernel
  params: { name: nf-tables }
  state: { asks: [{ match: /proc/modules, stdout: "ext4\nkernel/net/nf_tables.ko\n" }] }
  expect: { status: ok }
- name: unloads it
  params: { name: floppy, state: absent }
  state: { asks: [{ match: /proc/modules, stdout: "floppy\n" }] }
  expect: { status: changed, script: [modprobe -r floppy] }
- name: has it loaded at boot
  params: { name: dummy, params: numdummies=2, persistent: present }
  state: { files: { /etc/modprobe.d/other.conf: { content: "options dummy numdummies=1\nblacklist x\n" } }, asks: [{ match: /proc/modules, stdout: "dummy\n" }] }
  expect:
    status: changed
    after:
      files:
        /etc/modules-load.d/dummy.conf: { content: "dummy\n" }
        /etc/modprobe.d/dummy.conf: { content: "options dummy numdummies=2\n" }
        /etc/modprobe.d/other.conf: { content: "blacklist x\n" }
- name: no longer loads it at boot
  params: { name: dummy, state: absent, persistent: absent }
  state: { files: { /etc/modules-load.d/x.conf: { content: "dummy\nother\n" }, /etc/modprobe.d/dummy.conf: { content: "options dummy a=1\n" } }, asks: [{ match: /proc/modules, stdout: "" }] }
  expect: { status: changed, after: { files: { /etc/modules-load.d/x.conf: { content: "other\n" }, /etc/modprobe.d/dummy.conf: null } } }
- name: refuses what is no module
  params: { name: ../x }
  expect: { status: failed, message: ../x is not a valid module name }
