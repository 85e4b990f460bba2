- name: waits until another boot answers
  params: { msg: "it's time" }
  state: { asks: [{ match: boot_id, stdout: "one\n" }, { match: /sbin/shutdown, stdout: /sbin/shutdown }] }
  back:
    - { asks: [{ match: boot_id, stdout: "one\n" }] }
    - { isGone: true }
    - { asks: [{ match: boot_id, stdout: "two\n" }, { match: whoami, rc: 1 }] }
    - { asks: [{ match: boot_id, stdout: "two\n" }, { match: whoami, rc: 1 }] }
    - { asks: [{ match: whoami, stdout: "root\n" }] }
  answers: []
  expect: { status: changed, result: { rebooted: true, elapsed: 13 }, again: changed }
- name: gives up when it does not come back
  params: { reboot_timeout: 30, connect_timeout: 5, reboot_command: /bin/again, boot_time_command: cat /id }
  state: { asks: [{ match: cat /id, stdout: "one\n" }] }
  back: [{ isGone: true }]
  answers: []
  expect: { status: failed, message: "/within 30 seconds.*memory is away/", result: { rebooted: false, elapsed: 29 } }
- name: gives up when it was never started anew
  params: { reboot_timeout: 10, boot_time_command: cat /id, reboot_command: "true" }
  state: { asks: [{ match: cat /id, stdout: "one\n" }] }
  back: [{ asks: [{ match: cat /id, stdout: "one\n" }] }]
  answers: []
  expect: { status: failed, message: "/the host is not as it is waited for/" }
- name: looks for shutdown where it is told
  params: { search_paths: [/opt/bin] }
  state: { asks: [{ match: boot_id, stdout: "one\n" }, { match: /opt/bin/shutdown, stdout: "" }] }
  answers: []
  expect: { status: failed, message: there is no shutdown in /opt/bin }
- name: waits before and afterwards
  params: { pre_reboot_delay: 90, post_reboot_delay: 5 }
  state: { asks: [{ match: boot_id, stdout: "one\n" }, { match: shutdown, stdout: /sbin/shutdown }] }
  back: [{ asks: [{ match: boot_id, stdout: "two\n" }, { match: whoami, stdout: x }] }]
  answers: []
  expect: { status: changed, result: { elapsed: 65 }, again: changed }
- name: is a change that check mode foresees
  params: {}
  expect: { status: changed, result: { rebooted: true }, again: changed }
