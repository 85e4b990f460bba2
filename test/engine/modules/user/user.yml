- name: makes an account with its group and its home
  params: { name: ada }
  expect:
    status: changed
    changes: [make the account ada]
    script: ["useradd -m -- ada"]
    after:
      {
        users: { ada: { name: ada, uid: "<unknown", home: /home/ada } },
        groups: { ada: { name: ada } },
        files: { /home/ada: { type: directory, owner: ada } },
      }
- name: gives every argument of a new account to useradd
  params:
    {
      name: ada,
      uid: 1700,
      group: users,
      groups: [video, audio],
      comment: Ada L,
      home: /srv/ada,
      shell: /bin/zsh,
      system: true,
      skeleton: /etc/skel2,
      non_unique: true,
    }
  state: { groups: { users: { gid: 100 }, video: { gid: 44 }, audio: { gid: 29 } } }
  expect:
    status: changed
    script:
      [
        "useradd -u 1700 -g users -G video,audio -c 'Ada L' -d /srv/ada -s /bin/zsh -k /etc/skel2 -o -r -m -- ada",
      ]
    after: { users: { ada: { uid: 1700, shell: /bin/zsh, groups: [audio, video] } } }
- name: makes no home when none is wanted
  params: { name: ada, create_home: false }
  expect: { status: changed, script: ["useradd -M -- ada"], after: { files: { /home/ada: null } } }
- name: makes no group where one of its name is there
  params: { name: ada }
  state: { groups: { ada: { gid: 1234 } } }
  expect: { status: changed, script: ["useradd -N -m -- ada"] }
- name: gives the hash of a password on standard input
  params: { name: ada, password: $6$salt$hash }
  expect: { status: changed, script: ["chpasswd -e"], without: ["-p $6", "-p '$6"] }
- name: leaves an account that is as wanted
  params: { name: ada, uid: 1001, shell: /bin/bash, comment: Ada, groups: video }
  state:
    {
      files: { /home/ada: { type: directory } },
      users:
        { ada: { uid: 1001, gid: 1001, shell: /bin/bash, comment: Ada, groups: [ada, video] } },
      groups: { ada: { gid: 1001 }, video: { gid: 44 } },
    }
  expect:
    {
      status: ok,
      changes: [],
      result:
        {
          name: ada,
          uid: 1001,
          group: 1001,
          home: /home/ada,
          shell: /bin/bash,
          comment: Ada,
          state: present,
          append: false,
          move_home: false,
          groups: video,
        },
    }
- name: changes shell and comment in one call
  params: { name: ada, shell: /bin/zsh, comment: New }
  state: { users: { ada: { shell: /bin/bash } } }
  expect: { status: changed, script: [usermod -c New -s /bin/zsh -- ada] }
- name: changes the number
  params: { name: ada, uid: 1999 }
  state: { users: { ada: { uid: 1001 } } }
  expect: { status: changed, script: [usermod -u 1999 -- ada] }
- name: changes the primary group by name
  params: { name: ada, group: users }
  state: { users: { ada: { gid: 1001 } }, groups: { users: { gid: 100 } } }
  expect: { status: changed, script: [usermod -g users -- ada] }
- name: takes the number of a primary group
  params: { name: ada, group: 100 }
  state: { files: { /home/ada: { type: directory } }, users: { ada: { gid: 100 } }, groups: { "100": { gid: 100 } } }
  expect: { status: ok }
- name: replaces the other groups
  params: { name: ada, groups: [video] }
  state:
    {
      users: { ada: { gid: 1001, groups: [ada, audio] } },
      groups: { ada: { gid: 1001 }, video: { gid: 44 }, audio: { gid: 29 } },
    }
  expect: { status: changed, script: [usermod -G video -- ada] }
- name: adds to the other groups with append
  params: { name: ada, groups: [video], append: true }
  state:
    {
      users: { ada: { gid: 1001, groups: [ada, audio] } },
      groups: { ada: { gid: 1001 }, video: { gid: 44 }, audio: { gid: 29 } },
    }
  expect:
    {
      status: changed,
      script: [usermod -G video -a -- ada],
      after: { users: { ada: { groups: [ada, audio, video] } } },
    }
- name: leaves groups that it is in with append
  params: { name: ada, groups: video, append: true }
  state:
    {
      files: { /home/ada: { type: directory } },
      users: { ada: { gid: 1001, groups: [ada, audio, video] } },
      groups: { ada: { gid: 1001 }, video: { gid: 44 }, audio: { gid: 29 } },
    }
  expect: { status: ok }
- name: takes all other groups away for an empty list
  params: { name: ada, groups: [] }
  state:
    {
      users: { ada: { gid: 1001, groups: [ada, audio] } },
      groups: { ada: { gid: 1001 }, audio: { gid: 29 } },
    }
  expect: { status: changed, script: ["usermod -G '' -- ada"] }
- name: fails for a group that is not there
  params: { name: ada, groups: [none] }
  expect: { status: failed, message: Group none does not exist }
- name: knows a group that the same run makes
  params: { name: ada, groups: [new] }
  given: [{ group: { name: new } }]
  expect: { status: changed }
- name: sets a password that differs
  params: { name: ada, password: new }
  state: { users: { ada: { password: old } } }
  expect: { status: changed, script: [chpasswd -e] }
- name: leaves a password that is the same
  params: { name: ada, password: same }
  state: { files: { /home/ada: { type: directory } }, users: { ada: { password: same } } }
  expect: { status: ok }
- name: leaves a password that is set only for new accounts
  params: { name: ada, password: new, update_password: on_create }
  state: { files: { /home/ada: { type: directory } }, users: { ada: { password: old } } }
  expect: { status: ok }
- name: locks a password
  params: { name: ada, password_lock: true }
  state: { users: { ada: { password: $6$x } } }
  expect: { status: changed, script: [usermod -L -- ada] }
- name: leaves a password that is locked
  params: { name: ada, password_lock: true }
  state: { files: { /home/ada: { type: directory } }, users: { ada: { password: "!$6$x" } } }
  expect: { status: ok }
- name: moves the home
  params: { name: ada, home: /srv/ada, move_home: true }
  state: { files: { /home/ada: { type: directory } }, users: { ada: { home: /home/ada } } }
  expect: { status: changed, script: [usermod -d /srv/ada -m -- ada] }
- name: removes an account
  params: { name: ada, state: absent }
  state: { users: { ada: {} } }
  expect:
    {
      status: changed,
      script: [userdel -- ada],
      result: { name: ada, state: absent, force: false, remove: false },
      after: { users: { ada: null } },
    }
- name: removes its home with it
  params: { name: ada, state: absent, remove: true, force: true }
  state: { users: { ada: {} }, files: { /home/ada/x: { content: x } } }
  expect: { status: changed, script: [userdel -f -r -- ada], after: { files: { /home/ada: null } } }
- name: finds no account to remove
  params: { name: ada, state: absent }
  expect: { status: ok, result: { name: ada, state: absent } }
- name: makes an SSH key where there is none
  params: { name: ada, generate_ssh_key: true }
  state: { users: { ada: {} } }
  expect: { status: changed, script: [ssh-keygen -q -t rsa, /home/ada/.ssh/id_rsa], again: unknown }
- name: leaves an SSH key that is there
  params: { name: ada, generate_ssh_key: true }
  state:
    {
      users: { ada: {} },
      files:
        {
          /home/ada/.ssh/id_rsa: { content: k },
          /home/ada/.ssh/id_rsa.pub: { content: "ssh-rsa A\n" },
        },
    }
  expect: { status: ok, result: { ssh_public_key: ssh-rsa A, ssh_key_file: /home/ada/.ssh/id_rsa } }
- name: takes user for name
  params: { user: ada, state: absent }
  expect: { status: ok }
- name: quotes what would be a command
  params: { name: ada, comment: "$(reboot); '" }
  expect: { status: changed, script: ["-c '$(reboot); '\\'''"] }
