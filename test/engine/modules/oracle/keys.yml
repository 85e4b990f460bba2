- name: keys
  hosts: all
  gather_facts: false
  ignore_errors: true
  vars:
    pam: &pam { name: pam, path: /srv/oracle/keys/pam.d }
  tasks:
    - name: "keys: make the folder"
      file: { path: /srv/oracle/keys, state: directory, mode: "0755" }
    - name: "keys: a folder of services"
      file: { path: /srv/oracle/keys/pam.d, state: directory, mode: "0755" }
    - name: "keys: a key"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/k, size: 2048 }
    - name: "keys: the key again"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/k, size: 2048 }
    - name: "keys: another key"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/e, type: ed25519, comment: two words, mode: "0400" }
    - name: "keys: another key again"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/e, type: ed25519 }
    - name: "keys: another size that shall fail"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/k, size: 3072, regenerate: fail }
    - name: "keys: another size that shall never come"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/k, size: 3072, regenerate: never }
    - name: "keys: a third key"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/m, size: 2048 }
    - name: "keys: another comment"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/m, size: 2048, comment: mine }
    - name: "keys: the comment again"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/m, size: 2048, comment: mine }
    - name: "keys: another size"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/k, size: 3072 }
    - name: "keys: another size again"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/k, size: 3072 }
    - name: "keys: another type"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/k, type: ecdsa }
    - name: "keys: a curve that is none"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/c, type: ecdsa, size: 300 }
    - name: "keys: no folder"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/none/k }
    - name: "keys: a folder"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys }
    - name: "keys: a service"
      copy:
        dest: /srv/oracle/keys/pam.d/pam
        content: |
          # words
          auth	required	pam_env.so
          auth    [success=1 default=ignore]   pam_unix.so nullok
          session optional pam_motd.so  motd=/run/motd
          # between
          session  optional  pam_motd.so noupdate
          -session optional  pam_lastlog.so silent
          @include common
          session required pam_limits.so a=1 b=2
    - name: "keys: a control"
      community.general.pamd: { <<: *pam, type: auth, control: required, module_path: pam_env.so, new_control: sufficient }
    - name: "keys: the control again"
      community.general.pamd: { <<: *pam, type: auth, control: required, module_path: pam_env.so, new_control: sufficient }
    - name: "keys: a control that is none"
      community.general.pamd: { <<: *pam, type: auth, control: sufficient, module_path: pam_env.so, new_control: bogus }
    - name: "keys: no arguments"
      community.general.pamd: { <<: *pam, type: auth, control: "[success=1 default=ignore]", module_path: pam_unix.so, module_arguments: "" }
    - name: "keys: arguments by commas"
      community.general.pamd: { <<: *pam, type: auth, control: "[success=1 default=ignore]", module_path: pam_unix.so, module_arguments: "a,b" }
    - name: "keys: the arguments by blanks"
      community.general.pamd: { <<: *pam, type: auth, control: "[success=1 default=ignore]", module_path: pam_unix.so, module_arguments: a b }
    - name: "keys: another value"
      community.general.pamd: { <<: *pam, type: session, control: required, module_path: pam_limits.so, module_arguments: [a=5, c], state: args_present }
    - name: "keys: the value again"
      community.general.pamd: { <<: *pam, type: session, control: required, module_path: pam_limits.so, module_arguments: [a=5, c], state: args_present }
    - name: "keys: arguments gone"
      community.general.pamd: { <<: *pam, type: session, control: required, module_path: pam_limits.so, module_arguments: [a, c], state: args_absent }
    - name: "keys: arguments that nobody named"
      community.general.pamd: { <<: *pam, type: session, control: required, module_path: pam_limits.so, state: args_absent }
    - name: "keys: a rule before another"
      community.general.pamd: { <<: *pam, type: session, control: required, module_path: pam_limits.so, new_type: session, new_control: required, new_module_path: pam_new.so, module_arguments: x, state: before }
    - name: "keys: a rule before another again"
      community.general.pamd: { <<: *pam, type: session, control: required, module_path: pam_limits.so, new_type: session, new_control: required, new_module_path: pam_new.so, module_arguments: x, state: before }
    - name: "keys: a rule before another with other arguments"
      community.general.pamd: { <<: *pam, type: session, control: required, module_path: pam_limits.so, new_type: session, new_control: required, new_module_path: pam_new.so, module_arguments: y, state: before }
    - name: "keys: a rule after two"
      community.general.pamd: { <<: *pam, type: session, control: optional, module_path: pam_motd.so, new_type: session, new_control: optional, new_module_path: pam_after.so, state: after }
    - name: "keys: half a rule"
      community.general.pamd: { <<: *pam, type: session, control: required, module_path: pam_limits.so, new_type: session, state: after }
    - name: "keys: no rule"
      community.general.pamd: { <<: *pam, type: session, control: optional, module_path: pam_motd.so, state: absent }
    - name: "keys: no rule again"
      community.general.pamd: { <<: *pam, type: session, control: optional, module_path: pam_motd.so, state: absent }
    - name: "keys: no service"
      community.general.pamd: { name: none, path: /srv/oracle/keys/pam.d, type: session, control: optional, module_path: m, state: absent }
    - name: "keys: a public key is gone"
      file: { path: /srv/oracle/keys/e.pub, state: absent }
    - name: "keys: it comes again"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/e, type: ed25519 }
    - name: "keys: a broken key"
      copy: { content: broken, dest: /srv/oracle/keys/b, mode: "0600" }
    - name: "keys: it stays"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/b, type: ed25519 }
    - name: "keys: it is made anew"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/b, type: ed25519, regenerate: full_idempotence }
    - name: "keys: by force"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/b, type: ed25519, force: true }
    - name: "keys: gone"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/b, state: absent }
    - name: "keys: gone again"
      community.crypto.openssh_keypair: { path: /srv/oracle/keys/b, state: absent }
    - name: "keys: its modes"
      command: stat -c '%n %a %U' /srv/oracle/keys/k /srv/oracle/keys/k.pub /srv/oracle/keys/e /srv/oracle/keys/e.pub
    - name: "keys: the comment of both"
      shell: cut -d' ' -f 3- /srv/oracle/keys/m.pub; ssh-keygen -yf /srv/oracle/keys/m | cut -d' ' -f 3-
    - name: "keys: the rules"
      shell: grep -v '^#' /srv/oracle/keys/pam.d/pam | awk '{ $1 = $1; print }'
    - name: "keys: what is there"
      command: ls /srv/oracle/keys
