# Files with one finding each; ⟦ stands right before the place that is told. `fixed` is the file
# after --fix, where that mends it.
- rule: mistake
  files: { p.yml: "- name: P\n  hosts: all\n  ⟦taks: []\n" }
- rule: mistake
  files: { tasks/x.yml: "- name: T\n  ⟦copyy: { dest: /x }\n" }
- rule: mistake
  files: { group_vars/all.yml: "a: 1\n⟦a: 2\n" }
- rule: mistake
  files:
    p.yml: "- name: P\n  hosts: all\n  tasks:\n    - name: T\n      template: { src: t.j2, dest: /x, mode: '0644' }\n"
    templates/t.j2: "one\n{% ⟦if x %}\n"
- rule: name[missing]
  files: { p.yml: "- name: P\n  hosts: all\n  tasks:\n    - ⟦ping:\n" }
- rule: name[play]
  files: { p.yml: "- ⟦hosts: all\n  tasks: []\n" }
- rule: name[casing]
  files: { p.yml: "- name: P\n  hosts: all\n  tasks:\n    - name: ⟦ping it\n      ping:\n" }
  fixed: "- name: P\n  hosts: all\n  tasks:\n    - name: Ping it\n      ping:\n"
- rule: name[casing]
  files: { p.yml: "- name: ⟦\"play\" # why\n  hosts: all\n" }
  fixed: "- name: \"Play\" # why\n  hosts: all\n"
- rule: name[template]
  files:
    { p.yml: "- name: P\n  hosts: all\n  tasks:\n    - name: ⟦Ping {{ x }} now\n      ping:\n" }
- rule: command-instead-of-module
  files: { tasks/x.yml: "- name: T\n  ⟦command: apt-get -y install vim\n  changed_when: true\n" }
- rule: command-instead-of-shell
  files: { tasks/x.yml: "- name: T\n  ⟦shell: uptime -p\n  changed_when: false\n" }
- rule: no-changed-when
  files: { tasks/x.yml: "- name: T\n  ⟦command: uptime\n" }
- rule: no-free-form
  files: { tasks/x.yml: "- name: T\n  ⟦file: path=/x state=absent\n" }
- rule: inline-env-var
  files: { tasks/x.yml: "- name: T\n  command: ⟦LANG=C uptime\n  changed_when: false\n" }
- rule: risky-shell-pipe
  files: { tasks/x.yml: "- name: T\n  ⟦shell: ps aux | wc -l\n  changed_when: false\n" }
- rule: risky-file-permissions
  files: { tasks/x.yml: "- name: T\n  ⟦copy: { content: a, dest: /x }\n" }
- rule: risky-octal
  files: { tasks/x.yml: "- name: T\n  file: { path: /x, state: touch, mode: ⟦0644 }\n" }
  fixed: "- name: T\n  file: { path: /x, state: touch, mode: \"0644\" }\n"
- rule: package-latest
  files: { tasks/x.yml: "- name: T\n  apt: { name: vim, state: ⟦latest }\n" }
- rule: latest[git]
  files: { tasks/x.yml: "- name: T\n  ⟦git: { repo: /r, dest: /d }\n" }
- rule: no-jinja-when
  files: { tasks/x.yml: "- name: T\n  ping:\n  when: \"⟦{{ ready }}\"\n" }
  fixed: "- name: T\n  ping:\n  when: ready\n"
- rule: no-jinja-when
  files:
    {
      tasks/x.yml: "- name: T\n  ping:\n  until: \"⟦{{ a }}\"\n  when: [\"{{ b }}\", \"{{ c in ['x', 'y'] }}\", '{{ \"d\" == d }}']\n",
    }
  fixed: "- name: T\n  ping:\n  until: a\n  when: [b, \"c in ['x', 'y']\", '\"d\" == d']\n"
- rule: literal-compare
  files: { tasks/x.yml: "- name: T\n  ping:\n  when: ready ⟦== true\n" }
- rule: empty-string-compare
  enable: true
  files: { tasks/x.yml: "- name: T\n  ping:\n  when: word ⟦!= ''\n" }
- rule: ignore-errors
  files: { tasks/x.yml: "- name: T\n  ping:\n  ⟦ignore_errors: true\n" }
- rule: no-log-password
  files:
    {
      tasks/x.yml: "- ⟦name: T\n  user: { name: \"{{ item.n }}\", password: \"{{ item.p }}\" }\n  loop: \"{{ people }}\"\n",
    }
- rule: deprecated-local-action
  files: { tasks/x.yml: "- name: T\n  ⟦local_action: ping\n" }
- rule: loop-spelling
  files: { tasks/x.yml: "- name: T\n  ping:\n  ⟦with_items: [1]\n" }
- rule: deprecated-bare-vars
  skip: loop-spelling
  files: { tasks/x.yml: "- name: T\n  ping:\n  with_items: ⟦people\n" }
- rule: jinja[spacing]
  files: { tasks/x.yml: "- name: T\n  debug:\n    msg: \"a {{⟦x }} b\"\n" }
  fixed: "- name: T\n  debug:\n    msg: \"a {{ x }} b\"\n"
- rule: jinja[spacing]
  files: { tasks/x.yml: "- name: T\n  debug:\n    msg: |\n      a {{ x | int⟦}}\n" }
  fixed: "- name: T\n  debug:\n    msg: |\n      a {{ x | int }}\n"
- rule: key-order[task]
  files: { tasks/x.yml: "- ping:\n  ⟦name: T\n" }
- rule: fqcn
  enable: true
  files: { tasks/x.yml: "- name: T\n  ⟦sysctl: { name: a.b, value: 1 }\n" }
  fixed: "- name: T\n  ansible.posix.sysctl: { name: a.b, value: 1 }\n"
- rule: var-naming
  files: { group_vars/all.yml: "---\n⟦myName: 1\n" }
- rule: var-naming
  files: { tasks/x.yml: "- name: T\n  ping:\n  register: ⟦groups\n" }
- rule: register-unused
  enable: true
  files: { tasks/x.yml: "- name: T\n  ping:\n  register: ⟦answer\n" }
- rule: notify-unknown
  files:
    p.yml: "- name: P\n  hosts: all\n  tasks:\n    - name: T\n      ping:\n      notify:\n        - Reload\n        - ⟦Restrt\n    - name: U\n      ping:\n      notify: Restart\n  handlers:\n    - name: Reload\n      ping:\n    - name: Restart\n      ping:\n"
- rule: handler-unused
  files: { p.yml: "- name: P\n  hosts: all\n  handlers:\n    - ⟦name: Reload\n      ping:\n" }
- rule: no-handler
  files: { tasks/x.yml: "- name: T\n  ping:\n  when: ⟦answer is changed\n" }
- rule: role-name
  files:
    p.yml: "- name: P\n  hosts: all\n  roles:\n    - ⟦my-role\n"
    roles/my-role/files/x: ""
- rule: run-once[play]
  files:
    {
      p.yml: "- name: P\n  hosts: all\n  strategy: free\n  tasks:\n    - name: T\n      ping:\n      ⟦run_once: true\n",
    }
- rule: partial-become
  files: { p.yml: "- name: P\n  hosts: all\n  ⟦become_user: ann\n" }
- rule: no-relative-paths
  files: { tasks/x.yml: "- name: T\n  copy: { src: ⟦../x, dest: /x, mode: preserve }\n" }
- rule: yaml[truthy]
  files: { p.yml: "- name: P\n  hosts: all\n  become: ⟦yes # why\n" }
  fixed: "- name: P\n  hosts: all\n  become: true # why\n"
- rule: yaml[trailing-spaces]
  files: { p.yml: "- name: P⟦  \n  hosts: all\n" }
  fixed: "- name: P\n  hosts: all\n"
- rule: yaml[tabs]
  files: { p.yml: "- name: P⟦\t# why\n  hosts: all\n" }
- rule: yaml[new-line-at-end-of-file]
  files: { p.yml: "- name: P\n  hosts: all⟦" }
  fixed: "- name: P\n  hosts: all\n"
- rule: yaml[line-length]
  enable: true
  files: { p.yml: "- name: P1234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901⟦23456\n  hosts: all\n" }
