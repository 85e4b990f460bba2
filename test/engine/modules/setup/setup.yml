- name: refuses an argument that it does not have
  params: { subset: min }
  expect: { status: refused, message: setup has no argument subset }
- name: gives only facts whose names match
  params: { filter: "ansible_memt*" }
  state: { asks: [{ match: meminfo, stdout: "\n==cluster-os-fact==\n" }] }
  expect: { status: ok }
- name: refuses a subset that does not exist
  params: { gather_subset: [hardwear] }
  expect: { status: failed, message: "/gather_subset has no subset hardwear; the subsets are min, hardware/" }
- name: asks only for the subset that is named, and for min
  params: { gather_subset: [hardware] }
  state: { asks: [{ match: "^(?!.*sys.class.net).*[^]*meminfo", stdout: "" }] }
  expect: { status: ok, result: { ansible_facts: { gather_subset: [hardware], module_setup: true } } }
- name: asks for nothing when even min is left out
  params: { gather_subset: ["!all", "!min"] }
  expect: { status: ok, result: { ansible_facts: { gather_subset: ["!all", "!min"] } } }
- name: takes the name of a fact for its subset
  params: { gather_subset: ["!all", "!min", mounts], filter: ansible_memtotal_mb }
  state: { asks: [{ match: "^\\( cat /proc/uptime", stdout: "" }] }
  expect: { status: ok, facts: { ansible_memtotal_mb: 0 } }
- name: finds names with and without their beginning
  params: { filter: [memtotal_mb, "ansible_swap*"] }
  state: { asks: [{ match: "[^]*", stdout: "" }] }
  expect: { status: ok, result: { ansible_facts: { ansible_memtotal_mb: 0, ansible_swaptotal_mb: 0 } } }
