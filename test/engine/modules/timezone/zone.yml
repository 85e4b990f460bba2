- name: sets another zone
  params: { name: Europe/Zurich }
  state: { files: { /usr/share/zoneinfo/Europe/Zurich: { content: x } }, asks: [{ match: readlink -f /etc/localtime, stdout: "/usr/share/zoneinfo/Etc/UTC\n\n" }] }
  expect: { status: changed, script: [timedatectl set-timezone Europe/Zurich], diffs: [{ before: "name: Etc/UTC\n", after: "name: Europe/Zurich\n" }] }
- name: leaves the zone that is set
  params: { name: Europe/Zurich }
  state: { asks: [{ match: readlink, stdout: "/usr/share/zoneinfo/Europe/Zurich\n\n" }] }
  expect: { status: ok }
- name: refuses a zone outside the folder of zones
  params: { name: ../../../etc/passwd }
  state: { files: { /etc/passwd: { content: x } }, asks: [{ match: readlink, stdout: "/usr/share/zoneinfo/Etc/UTC\n\n" }] }
  expect: { status: failed, message: there is no zone ../../../etc/passwd }
- name: has the hardware clock show local time
  params: { hwclock: local }
  state: { asks: [{ match: readlink, stdout: "/usr/share/zoneinfo/Etc/UTC\n\nUTC\n" }] }
  expect: { status: changed, script: [set-local-rtc 1] }
- name: needs something to set
  params: {}
  expect: { status: failed, message: one of name and hwclock is required }
- name: refuses a zone that there is not
  params: { name: Europe/Nowhere }
  state: { asks: [{ match: readlink, stdout: "/usr/share/zoneinfo/Etc/UTC\n\n" }] }
  expect: { status: failed, message: there is no zone Europe/Nowhere }
