- name: takes all rules away that match, and leaves the other lines
  params: { name: s, path: /etc, type: session, control: optional, module_path: pam_motd.so, state: absent }
  state: &file
    files:
      /etc/s:
        content: |
          # a comment
          auth	required	pam_env.so
          auth    [success=1 default=ignore]   pam_unix.so nullok

          session  optional  pam_motd.so  motd=/run/motd
          # between
          session  optional  pam_motd.so noupdate # why
          -session optional  pam_lastlog.so silent
          @include common
          session required pam_limits.so a=1 b=2 [c d]
  expect:
    status: changed
    result: { change_count: 2 }
    after:
      files:
        /etc/s:
          content: |
            # a comment
            auth	required	pam_env.so
            auth    [success=1 default=ignore]   pam_unix.so nullok

            # between
            -session optional  pam_lastlog.so silent
            @include common
            session required pam_limits.so a=1 b=2 [c d]
- name: leaves the file where no rule matches
  params: { name: s, path: /etc, type: session, control: optional, module_path: pam_no.so, state: absent }
  state: *file
  expect: { status: ok, result: { change_count: 0 } }
- name: changes the control of a rule
  params:
    { name: s, path: /etc, type: auth, control: required, module_path: pam_env.so, new_control: sufficient }
  state: &two { files: { /etc/s: { content: "auth\trequired\tpam_env.so\nauth required pam_x.so a=1 b" } } }
  expect:
    status: changed
    after: { files: { /etc/s: { content: "auth       sufficient pam_env.so\nauth required pam_x.so a=1 b" } } }
    again: ok
- name: changes type, module and arguments at once
  params:
    name: s
    path: /etc
    type: auth
    control: required
    module_path: pam_x.so
    new_type: -account
    new_module_path: pam_y.so
    module_arguments: c [d e]
  state: *two
  expect:
    status: changed
    after:
      { files: { /etc/s: { content: "auth\trequired\tpam_env.so\n-account   required pam_y.so c [d e]\n" } } }
- name: finds a control in brackets, and takes the arguments away
  params:
    name: s
    path: /etc
    type: auth
    control: "[success=1  default=ignore]"
    module_path: pam_unix.so
    module_arguments: ""
  state: *file
  expect:
    status: changed
    result: { change_count: 1 }
- name: leaves arguments that are as wanted
  params:
    { name: s, path: /etc, type: auth, control: required, module_path: pam_x.so, module_arguments: "a=1,b" }
  state: *two
  expect: { status: ok }
- name: adds arguments, and changes the value of one that is there
  params:
    name: s
    path: /etc
    type: auth
    control: required
    module_path: pam_x.so
    module_arguments: a=5 c
    state: args_present
  state: *two
  expect:
    status: changed
    after: { files: { /etc/s: { content: "auth\trequired\tpam_env.so\nauth       required pam_x.so a=5 b c\n" } } }
- name: takes arguments away that are spelled the same
  params:
    name: s
    path: /etc
    type: auth
    control: required
    module_path: pam_x.so
    module_arguments: [a, b]
    state: args_absent
  state: *two
  expect:
    status: changed
    after: { files: { /etc/s: { content: "auth\trequired\tpam_env.so\nauth       required pam_x.so a=1\n" } } }
- name: keeps the comment behind a rule
  params:
    name: s
    path: /etc
    type: session
    control: optional
    module_path: pam_motd.so
    module_arguments: [noupdate]
  state: { files: { /etc/s: { content: "session optional pam_motd.so a \\\n  b # why\n" } } }
  expect:
    status: changed
    after: { files: { /etc/s: { content: "session    optional pam_motd.so noupdate # why\n" } } }
- name: puts a rule before each one that matches, once
  params:
    name: s
    path: /etc
    type: auth
    control: required
    module_path: pam_x.so
    new_type: auth
    new_control: required
    new_module_path: pam_new.so
    module_arguments: use_uid
    state: before
  state: *two
  expect:
    status: changed
    after:
      files:
        /etc/s:
          content: "auth\trequired\tpam_env.so\nauth       required pam_new.so use_uid\nauth required pam_x.so a=1 b"
- name: puts a rule after the last one
  params:
    name: s
    path: /etc
    type: auth
    control: required
    module_path: pam_x.so
    new_type: auth
    new_control: optional
    new_module_path: pam_new.so
    state: after
  state: *two
  expect:
    status: changed
    after:
      files:
        /etc/s:
          content: "auth\trequired\tpam_env.so\nauth required pam_x.so a=1 b\nauth       optional pam_new.so\n"
- name: refuses a new rule that is not whole
  params: { name: s, type: auth, control: required, module_path: m, new_type: auth, state: after }
  expect: { status: failed, message: "state after needs new_control, new_module_path" }
- name: refuses to add arguments when there are none
  params: { name: s, type: auth, control: required, module_path: m, state: args_present }
  expect: { status: failed, message: state args_present needs module_arguments }
- name: refuses a control that is none
  params: { name: s, type: auth, control: required, module_path: m, new_control: bogus }
  expect: { status: failed, message: bogus is not a valid rule control }
- name: refuses a rule of two lines
  params: { name: s, type: auth, control: required, module_path: m, new_module_path: "a\nb" }
  expect: { status: failed, message: a rule must be one line }
- name: fails without the service
  params: { name: none, type: auth, control: required, module_path: m }
  expect: { status: failed, message: there is no PAM service /etc/pam.d/none }
