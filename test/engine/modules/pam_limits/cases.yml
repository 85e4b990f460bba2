- name: makes the file with the limit
  params: { domain: "*", limit_type: hard, limit_item: core, value: 0, dest: /etc/l, comment: no dumps }
  expect:
    status: changed
    result: { msg: "*\thard\tcore\t0\t#no dumps" }
    after: { files: { /etc/l: { content: "*\thard\tcore\t0\t#no dumps\n" } } }
- name: leaves a limit that is as wanted
  params: { domain: joe, limit_type: soft, limit_item: nproc, value: 7, dest: /etc/l, comment: other }
  state: &file { files: { /etc/l: { content: "# c\n\njoe soft   nproc 7 # why\njoe hard nproc 8\nbad" } } }
  expect: { status: ok }
- name: changes the value where it stands and keeps its comment
  params: { domain: joe, limit_type: soft, limit_item: nproc, value: unlimited, dest: /etc/l }
  state: *file
  expect:
    status: changed
    after:
      { files: { /etc/l: { content: "# c\n\njoe\tsoft\tnproc\tunlimited\t# why\njoe hard nproc 8\nbad\n" } } }
- name: adds a limit at the end
  params: { domain: "@hpc", limit_type: "-", limit_item: nice, value: -5, dest: /etc/l }
  state: *file
  expect:
    status: changed
    after:
      { files: { /etc/l: { content: "# c\n\njoe soft   nproc 7 # why\njoe hard nproc 8\nbad\n@hpc\t-\tnice\t-5\n" } } }
- name: keeps a higher limit with use_max
  params: { domain: joe, limit_type: hard, limit_item: nproc, value: 3, dest: /etc/l, use_max: true }
  state: *file
  expect: { status: ok }
- name: raises a lower limit with use_max, and no limit is the highest
  params: { domain: joe, limit_type: hard, limit_item: nproc, value: -1, dest: /etc/l, use_max: true }
  state: *file
  expect: { status: changed, result: { msg: "joe\thard\tnproc\t-1" } }
- name: keeps a lower limit with use_min
  params: { domain: joe, limit_type: hard, limit_item: nproc, value: infinity, dest: /etc/l, use_min: true }
  state: *file
  expect: { status: ok }
- name: lowers a higher limit with use_min
  params: { domain: joe, limit_type: hard, limit_item: nproc, value: 4, dest: /etc/l, use_min: true }
  state: *file
  expect: { status: changed, result: { msg: "joe\thard\tnproc\t4" } }
- name: refuses a value that is no limit
  params: { domain: joe, limit_type: hard, limit_item: nproc, value: many, dest: /etc/l }
  expect: { status: failed, message: '"many" is not a valid limit for nproc' }
- name: refuses a niceness without limit
  params: { domain: joe, limit_type: hard, limit_item: nice, value: unlimited, dest: /etc/l }
  expect: { status: failed, message: '"unlimited" is not a valid limit for nice' }
- name: refuses a domain that would be more than one word
  params: { domain: "joe hard", limit_type: hard, limit_item: nproc, value: 1, dest: /etc/l }
  expect: { status: failed, message: '"joe hard" is not a valid domain' }
- name: refuses use_max with use_min
  params: { domain: j, limit_type: "-", limit_item: as, value: 1, use_max: true, use_min: true }
  expect: { status: failed, message: use_max and use_min exclude each other }
