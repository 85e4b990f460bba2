- name: account
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "account: make the folder"
      file: { path: /srv/oracle/account, state: directory, mode: "0755" }
    - name: "account: a group"
      group: { name: orag }
    - name: "account: the group again"
      group: { name: orag }
    - name: "account: a group with a number"
      group: { name: orah, gid: 4711 }
    - name: "account: another number"
      group: { name: orah, gid: 4712 }
    - name: "account: a group of the system"
      group: { name: oras, system: true }
    - name: "account: an account"
      user: { name: orau, uid: 4801, comment: Ora Cle, shell: /bin/sh }
    - name: "account: the account again"
      user: { name: orau, uid: 4801, comment: Ora Cle, shell: /bin/sh }
    - name: "account: another shell"
      user: { name: orau, shell: /bin/bash }
    - name: "account: another comment"
      user: { name: orau, comment: New }
    - name: "account: groups"
      user: { name: orau, groups: [orag] }
    - name: "account: the groups again"
      user: { name: orau, groups: [orag] }
    - name: "account: another group with append"
      user: { name: orau, groups: orah, append: true }
    - name: "account: it again with append"
      user: { name: orau, groups: orah, append: true }
    - name: "account: other groups"
      user: { name: orau, groups: [oras] }
    - name: "account: no groups"
      user: { name: orau, groups: [] }
    - name: "account: a group that is not there"
      user: { name: orau, groups: none-here }
    - name: "account: a password"
      user: { name: orau, password: "$6$abc$def" }
    - name: "account: the password again"
      user: { name: orau, password: "$6$abc$def" }
    - name: "account: another password on create"
      user: { name: orau, password: "$6$x$y", update_password: on_create }
    - name: "account: a lock"
      user: { name: orau, password_lock: true }
    - name: "account: the lock again"
      user: { name: orau, password_lock: true }
    - name: "account: no lock"
      user: { name: orau, password_lock: false }
    - name: "account: another home"
      user: { name: orau, home: /home/orau2, move_home: true }
    - name: "account: a key"
      user: { name: orau, generate_ssh_key: true, ssh_key_type: ed25519 }
    - name: "account: the key again"
      user: { name: orau, generate_ssh_key: true, ssh_key_type: ed25519 }
    - name: "account: an account of the system without a home"
      user:
        {
          name: oraw,
          uid: 4802,
          system: true,
          create_home: false,
          shell: /usr/sbin/nologin,
          group: orah,
        }
    - name: "account: another primary group"
      user: { name: oraw, group: orag }
    - name: "account: another number of an account"
      user: { name: oraw, uid: 4803 }
    - name: "account: an account whose group is there"
      user: { name: orag, uid: 4804 }
    - name: "account: accounts at the end"
      shell: "getent passwd orau oraw orag; getent shadow orau | cut -d: -f1,2; id -Gn orau; stat -c '%n %a %U' /home/orau2"
      changed_when: false
    - name: "account: remove an account"
      user: { name: orau, state: absent, remove: true }
    - name: "account: remove it again"
      user: { name: orau, state: absent, remove: true }
    - name: "account: remove another"
      user: { name: oraw, state: absent }
    - name: "account: remove a group"
      group: { name: orah, state: absent }
    - name: "account: remove it once more"
      group: { name: orah, state: absent }
    - name: "account: what is left"
      shell: getent passwd orau oraw; getent group orah; ls -d /home/orau2; true
      changed_when: false
    - name: "account: end state"
      shell: "find /srv/oracle/account -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/account -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
