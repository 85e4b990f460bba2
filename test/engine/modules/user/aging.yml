- name: sets when a new account ends
  params: { name: ada, expires: 1893456000, password_expire_max: 90, password_expire_min: 3, password_expire_warn: 7, umask: "077" }
  expect: { status: changed, script: ["useradd -K UMASK=077 -m -- ada", "chage -E 2030-01-01 -m 3 -M 90 -W 7 -- ada"] }
- name: leaves an account that ends as wanted
  params: { name: ada, expires: 1893456001.5, password_expire_max: 90 }
  state: { files: { /home/ada: { type: directory } }, users: { ada: { aging: { expires: 21915, max: 90, min: 0 } } } }
  expect: { status: ok }
- name: has an account end no more
  params: { name: ada, expires: -1 }
  state: { files: { /home/ada: { type: directory } }, users: { ada: { aging: { expires: 21915 } } } }
  expect: { status: changed, script: [chage -E -1 -- ada] }
- name: gives the words of a key on no command line
  params: { name: ada, generate_ssh_key: true, ssh_key_passphrase: some words }
  state: { users: { ada: {} } }
  expect: { status: changed, script: ["COS_WORDS='some words' SSH_ASKPASS="], without: ["-N"], again: unknown }
- name: takes -1 days for a field that is empty
  params: { name: ada, create_home: false, password_expire_max: -1, password_expire_warn: -1 }
  state: { users: { ada: { aging: { min: 0 } } } }
  expect: { status: ok }
- name: refuses an end that is no date
  params: { name: ada, expires: 1.0e+20 }
  expect: { status: failed, message: expires is after the year 9999 }
