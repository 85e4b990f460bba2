- name: keeps a locked account locked when it is given its own password and the lock
  params: { name: ada, create_home: false, password: $6$s$one, password_lock: true }
  state: &locked { users: { ada: { password: "!$6$s$one" } } }
  expect: { status: ok }
- name: keeps a locked account locked when it is given its own password
  params: { name: ada, create_home: false, password: $6$s$one }
  state: *locked
  expect: { status: ok }
- name: sets the new password of a locked account together with the lock
  params: { name: ada, create_home: false, password: $6$s$two, password_lock: true }
  state: *locked
  expect: { status: changed, script: ["'ada:!$6$s$two' | chpasswd -e"] }
- name: unlocks with the password that is there
  params: { name: ada, create_home: false, password: $6$s$one, password_lock: false }
  state: *locked
  expect: { status: changed, script: [usermod -U -- ada], after: { users: { ada: { password: $6$s$one } } } }
- name: gives a new account its password on create
  params: { name: ada, password: $6$s$one, update_password: on_create, password_lock: true }
  expect: { status: changed, script: ["'ada:!$6$s$one' | chpasswd -e"] }
- name: warns that an account without a password stays locked
  params: { name: ada, create_home: false, password_lock: false }
  state: { users: { ada: { password: "!" } } }
  expect: { status: ok, result: { warnings: [/stays locked/] } }
- name: warns of a password that is no hash
  params: { name: ada, password: secret }
  expect: { status: changed, result: { warnings: [/does not look like a hash/] } }
- name: takes a yescrypt hash without a warning
  params: { name: ada, password: $y$j9T$salt$0123456789abcdefghijABCDEFGHIJ./0123456789a }
  expect: { status: changed, lacks: [warnings] }
- name: refuses a password of two lines
  params: { name: ada, password: "one\ntwo" }
  expect: { status: failed, message: password must not contain a colon or a newline }
