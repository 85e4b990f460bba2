- name: adds a setting to the file and has the kernel read it
  params: { name: net.ipv4.ip_forward, value: "1" }
  state: { files: { /etc/sysctl.conf: { content: "# top\n" } } }
  expect:
    {
      status: changed,
      changes: [write /etc/sysctl.conf, have the kernel read /etc/sysctl.conf],
      after: { files: { /etc/sysctl.conf: { content: "# top\nnet.ipv4.ip_forward=1\n" } } },
    }
- name: makes the file
  params: { name: vm.swappiness, value: 10, sysctl_file: /etc/sysctl.d/x.conf, reload: false }
  state: { files: { /etc/sysctl.d: { type: directory } } }
  expect:
    {
      status: changed,
      changes: [write /etc/sysctl.d/x.conf],
      after: { files: { /etc/sysctl.d/x.conf: { content: "vm.swappiness=10\n" } } },
    }
- name: leaves a setting that is there, however it is spaced
  params: { name: vm.swappiness, value: "10" }
  state: { files: { /etc/sysctl.conf: { content: "vm.swappiness = 10\n" } } }
  expect: { status: ok }
- name: replaces a value and keeps the other lines
  params: { name: vm.swappiness, value: "10", reload: false }
  state: { files: { /etc/sysctl.conf: { content: "a=1\nvm.swappiness=60\n# end\n" } } }
  expect:
    {
      status: changed,
      after: { files: { /etc/sysctl.conf: { content: "a=1\nvm.swappiness=10\n# end\n" } } },
    }
- name: leaves comments that name it alone
  params: { name: vm.swappiness, value: "10", reload: false }
  state: { files: { /etc/sysctl.conf: { content: "#vm.swappiness=60\n" } } }
  expect:
    {
      status: changed,
      after: { files: { /etc/sysctl.conf: { content: "#vm.swappiness=60\nvm.swappiness=10\n" } } },
    }
- name: removes a setting
  params: { name: vm.swappiness, state: absent, reload: false }
  state: { files: { /etc/sysctl.conf: { content: "a=1\nvm.swappiness=60\n" } } }
  expect: { status: changed, after: { files: { /etc/sysctl.conf: { content: "a=1\n" } } } }
- name: finds nothing to remove
  params: { name: vm.swappiness, state: absent }
  state: { files: { /etc/sysctl.conf: { content: "a=1\n" } } }
  expect: { status: ok }
- name: sets the running kernel when told so
  params: { name: vm.swappiness, value: "10", sysctl_set: true, reload: false }
  state:
    {
      files: { /etc/sysctl.conf: { content: "vm.swappiness=10\n" } },
      sysctls: { vm.swappiness: "60" },
    }
  expect:
    {
      status: changed,
      changes: [set vm.swappiness in the kernel],
      after: { sysctls: { vm.swappiness: "10" } },
    }
- name: leaves a kernel that has the value, however it is spaced
  params: { name: net.ipv4.ip_local_port_range, value: "1024\t65000", sysctl_set: true }
  state:
    {
      files: { /etc/sysctl.conf: { content: "net.ipv4.ip_local_port_range=1024 65000\n" } },
      sysctls: { net.ipv4.ip_local_port_range: 1024 65000 },
    }
  expect: { status: ok }
- name: needs a value
  params: { name: vm.swappiness }
  expect: { status: failed, message: value cannot be empty with state=present }
- name: passes over what the kernel does not know when told so
  params: { name: a.b, value: "1", ignoreerrors: true }
  state: { files: { /etc/sysctl.conf: { content: "" } } }
  expect: { status: changed, script: [sysctl -q -e -p] }
- name: takes key and val
  params: { key: vm.swappiness, val: "10" }
  state: { files: { /etc/sysctl.conf: { content: "vm.swappiness=10\n" } } }
  expect: { status: ok }
- name: sets the kernel before it writes the file, where a refused setting would fail the others
  params: { name: vm.swappiness, value: "10", sysctl_set: true }
  state: { files: { /etc/sysctl.conf: { content: "a=1\n" } }, sysctls: { vm.swappiness: "60" } }
  expect:
    status: changed
    changes:
      - set vm.swappiness in the kernel
      - write /etc/sysctl.conf
      - have the kernel read /etc/sysctl.conf
