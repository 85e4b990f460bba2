- name: finds files in a folder
  params: { paths: /srv/d }
  state: &tree
    files:
      /srv/d/a.txt: { content: "one\ntwo\n" }
      /srv/d/b.log: { content: "0123456789", times: 1699990000 }
      /srv/d/.hidden: { content: x }
      /srv/d/link: { target: a.txt }
      /srv/d/sub/c.txt: { content: "", mode: "0600" }
      /srv/d/sub/deep/d.txt: { content: two }
    asks: [{ match: "^date ", stdout: "1700000000\n" }]
  expect:
    status: ok
    result:
      matched: 2
      examined: 5
      msg: All paths examined
      skipped_paths: {}
      files: [{ path: /srv/d/a.txt, size: 8, isreg: true, mode: "0644" }, { path: /srv/d/b.log }]
- name: finds them below too
  params: { paths: [/srv/d], recurse: true, patterns: "*.txt" }
  state: *tree
  expect:
    status: ok
    result:
      examined: 8
      files: [{ path: /srv/d/a.txt }, { path: /srv/d/sub/c.txt }, { path: /srv/d/sub/deep/d.txt }]
- name: stops at a depth
  params: { paths: /srv/d, recurse: true, patterns: "*.txt", depth: 2 }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/a.txt }, { path: /srv/d/sub/c.txt }] } }
- name: finds hidden names
  params: { paths: /srv/d, hidden: true, pattern: ".*" }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/.hidden }] } }
- name: takes regular expressions, which begin at the name
  params: { paths: /srv/d, recurse: true, use_regex: true, patterns: '[a-c]\.', excludes: 'b' }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/a.txt }, { path: /srv/d/sub/c.txt }] } }
- name: leaves out what is excluded
  params: { paths: /srv/d, excludes: "*.log,*.md" }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/a.txt }] } }
- name: finds folders
  params: { paths: /srv/d, file_type: directory, recurse: true }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/sub, isdir: true }, { path: /srv/d/sub/deep }] } }
- name: finds links
  params: { paths: /srv/d, file_type: link }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/link, islnk: true }] } }
- name: finds all kinds
  params: { paths: /srv/d, file_type: any }
  state: *tree
  expect: { status: ok, result: { matched: 4 } }
- name: finds large files
  params: { paths: /srv/d, size: "9" }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/b.log }] } }
- name: finds small files
  params: { paths: /srv/d, size: "-1k", patterns: "a*" }
  state: *tree
  expect: { status: ok, result: { matched: 1 } }
- name: finds old files
  params: { paths: /srv/d, age: 2h }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/b.log }] } }
- name: finds young files
  params: { paths: /srv/d, age: -2h, age_stamp: ctime }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/a.txt }] } }
- name: finds lines by their beginning
  params: { paths: /srv/d, recurse: true, contains: tw }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/a.txt }, { path: /srv/d/sub/deep/d.txt }] } }
- name: does not find what stands within a line
  params: { paths: /srv/d, contains: wo }
  state: *tree
  expect: { status: ok, result: { matched: 0 } }
- name: finds it in the whole content
  params: { paths: /srv/d, contains: wo, read_whole_file: true }
  state: *tree
  expect: { status: ok, result: { matched: 1 } }
- name: tells checksums
  params: { paths: /srv/d/sub, get_checksum: true }
  state: *tree
  expect: { status: ok, result: { files: [{ checksum: da39a3ee5e6b4b0d3255bfef95601890afd80709 }] } }
- name: finds files by their mode
  params: { paths: /srv/d, recurse: true, mode: "0600" }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/sub/c.txt }] } }
- name: finds files that have some bits
  params: { paths: /srv/d, mode: "0004", exact_mode: false }
  state: *tree
  expect: { status: ok, result: { matched: 2 } }
- name: stops when it has found enough
  params: { paths: /srv/d, recurse: true, limit: 1 }
  state: *tree
  expect: { status: ok, result: { matched: 1 } }
- name: tells of folders that are not there
  params: { paths: [/none, /srv/d/sub] }
  state: *tree
  expect:
    status: ok
    result:
      matched: 1
      skipped_paths: { /none: "'/none' is not a directory" }
      msg: "Not all paths examined, check warnings for details"
- name: refuses an age that is none
  params: { paths: /srv/d, age: old }
  expect: { status: failed, message: "age cannot be old; it is a number with s, m, h, d or w" }
- name: refuses a size that is none
  params: { paths: /srv/d, size: big }
  expect: { status: failed, message: "size cannot be big; it is a number with b, k, m, g or t" }
- name: finds what an earlier task would make, and not what it would remove
  given:
    - copy: { content: new, dest: /srv/d/new.txt }
    - file: { path: /srv/d/a.txt, state: absent }
  params: { paths: /srv/d, patterns: "*.txt" }
  state: *tree
  expect: { status: ok, result: { files: [{ path: /srv/d/new.txt, size: 3 }] } }
