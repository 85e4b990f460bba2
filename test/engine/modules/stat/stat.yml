- name: tells about a file
  params: { path: /etc/f }
  state: { files: { /etc/f: { content: "hello\n", mode: "0640", inode: 9 } } }
  expect:
    {
      status: ok,
      result:
        {
          stat:
            {
              exists: true,
              path: /etc/f,
              isreg: true,
              isdir: false,
              islnk: false,
              mode: "0640",
              size: 6,
              uid: 0,
              pw_name: root,
              gr_name: root,
              inode: 9,
              checksum: f572d396fae9206628714fb2ce00f72e94f2258f,
              rusr: true,
              xusr: false,
              rgrp: true,
              roth: false,
              isuid: false,
              mtime: 1700000000,
              readable: true,
              writeable: true,
              executable: false,
            },
        },
    }
- name: tells that nothing is there
  params: { path: /etc/none }
  expect: { status: ok, result: { stat: { exists: false } } }
- name: tells about a folder, which has no digest
  params: { path: /etc }
  expect: { status: ok, result: { stat: { isdir: true, executable: true } } }
- name: tells about a link and where it leads
  params: { path: /etc/link }
  state: { files: { /etc/link: { target: f }, /etc/f: { content: x } } }
  expect:
    {
      status: ok,
      result: { stat: { islnk: true, isreg: false, lnk_target: f, lnk_source: /etc/f } },
    }
- name: tells about the target with follow
  params: { path: /etc/link, follow: true }
  state: { files: { /etc/link: { target: f }, /etc/f: { content: x } } }
  expect: { status: ok, result: { stat: { islnk: false, isreg: true, size: 1, path: /etc/link } } }
- name: tells about a link that leads nowhere
  params: { path: /etc/link }
  state: { files: { /etc/link: { target: /etc/none } } }
  expect: { status: ok, result: { stat: { exists: true, islnk: true, lnk_source: /etc/none } } }
- name: has nothing to follow where a link leads nowhere
  params: { path: /etc/link, follow: true }
  state: { files: { /etc/link: { target: /etc/none } } }
  expect: { status: ok, result: { stat: { exists: false } } }
- name: makes another digest
  params: { path: /etc/f, checksum_algorithm: md5 }
  state: { files: { /etc/f: { content: x } } }
  expect: { status: ok, result: { stat: { checksum: 9dd4e461268c8034f5c8564e155c67a6 } } }
- name: makes no digest when none is wanted
  params: { path: /etc/f, get_checksum: false }
  state: { files: { /etc/f: { content: x } } }
  expect: { status: ok, result: { stat: { exists: true } } }
- name: tells about what the same run writes
  params: { path: /etc/f }
  given: [{ copy: { content: new, dest: /etc/f, mode: "0600" } }]
  expect:
    {
      status: ok,
      result:
        {
          stat:
            {
              exists: true,
              mode: "0600",
              size: 3,
              mtime: "<unknown",
              inode: "<unknown",
              checksum: c2a6b03f190dfb2b4aa91f8af8d477a9bc3401dc,
            },
        },
    }
- name: tells about what the same run removes
  params: { path: /etc/f }
  state: { files: { /etc/f: { content: x } } }
  given: [{ file: { path: /etc/f, state: absent } }]
  expect: { status: ok, result: { stat: { exists: false } } }
- name: does not know what a planned package brings
  params: { path: /usr/bin/jq }
  state: { candidates: { jq: "1.7" } }
  given: [{ apt: { name: jq } }]
  expect: { status: ok, result: { stat: "<unknown" } }
- name: knows the set-id bits
  params: { path: /etc/f }
  state: { files: { /etc/f: { content: x, mode: "6755" } } }
  expect: { status: ok, result: { stat: { isuid: true, isgid: true, mode: "6755" } } }
