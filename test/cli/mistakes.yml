# Mistakes of authors; the mark stands right before the character that the error must name.
- name: a missing colon
  files:
    p.yml: |
      - hosts: all
        ⟦tasks
        gather_facts: false
  code: YAML_SYNTAX
  hint: "key: value"
- name: a tab for indentation
  files: { p.yml: "- hosts: all\n⟦\ttasks: []\n" }
  code: YAML_SYNTAX
  hint: "space"
- name: a quote that is not closed
  files: { p.yml: "- hosts: all\n  name: ⟦\"never ends\n  tasks: []\n" }
  code: YAML_SYNTAX
  hint: "closing"
- name: a template that is not quoted
  files: { p.yml: "- hosts: all\n  name: ⟦{{ x }}\n  tasks: []\n" }
  code: YAML_SYNTAX
  hint: "quote it"
- name: a template that is not quoted and goes on
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      when: ⟦{{ x }} == 1\n" }
  code: YAML_SYNTAX
  hint: "quote it"
- name: a template that is not quoted in a list of one line
  files: { p.yml: "- hosts: all\n  vars: { a: [1, ⟦{{ x }}/b] }\n  tasks: []\n" }
  code: YAML_SYNTAX
  hint: "quote it"
- name: a key given twice
  files: { p.yml: "- hosts: all\n  tasks: []\n  ⟦tasks: []\n" }
  code: YAML_SYNTAX
  hint: "remove|merge|one of them"
- name: an alias without an anchor
  files: { p.yml: "- hosts: all\n  vars: { a: ⟦*nowhere }\n" }
  code: YAML_SYNTAX
  hint: "&nowhere"
- name: an unknown tag
  files: { p.yml: "- hosts: all\n  vars: { a: ⟦!secret x }\n" }
  code: YAML_SYNTAX
  hint: "tags are"
- name: a playbook that is a mapping
  files: { p.yml: "⟦hosts: all\n" }
  code: PLAYBOOK_SHAPE
  hint: "- hosts:"
- name: a play without hosts
  files: { p.yml: "- ⟦name: x\n  tasks: []\n" }
  code: PLAYBOOK_SHAPE
  hint: "hosts: all"
- name: a mistyped keyword of a play
  files: { p.yml: "- hosts: all\n  ⟦taks: []\n" }
  code: KEYWORD_UNKNOWN
  hint: "tasks"
- name: a keyword that is not supported
  files: { p.yml: "- hosts: all\n  ⟦vars_prompt: []\n" }
  code: KEYWORD_UNSUPPORTED
  hint: "-e"
- name: a strategy that there is none of
  files: { p.yml: "- hosts: all\n  strategy: ⟦fre\n" }
  code: PLAYBOOK_SHAPE
  hint: "free"
- name: an order that there is none of
  files: { p.yml: "- hosts: all\n  order: ⟦reversed\n" }
  code: PLAYBOOK_SHAPE
  hint: "reverse_sorted"
- name: a keyword of plays on a task
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      ⟦serial: 1\n" }
  code: KEYWORD_UNKNOWN
  hint: "play"
- name: a loop in the old spelling
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      ⟦with_itms: [1]\n" }
  code: KEYWORD_UNKNOWN
  hint: "with_items"
- name: tasks that are a mapping
  files: { p.yml: "- hosts: all\n  tasks:\n    ⟦ping:\n" }
  code: PLAYBOOK_SHAPE
  hint: "- name:"
- name: a task that is a text
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦ping\n" }
  code: PLAYBOOK_SHAPE
  hint: "indentation"
- name: a task without an action
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦name: nothing\n" }
  code: PLAYBOOK_SHAPE
  hint: "module"
- name: a task with two actions
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      ⟦debug: { msg: x }\n" }
  code: PLAYBOOK_SHAPE
  hint: "two tasks"
- name: a mistyped module
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦copyy: { dest: /x }\n" }
  code: MODULE_UNKNOWN
  hint: "copy"
- name: a mistyped keyword of a task
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      ⟦whn: true\n" }
  code: MODULE_UNKNOWN
  hint: "when"
- name: a keyword that wants a boolean
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      become: ⟦maybe\n" }
  code: PLAYBOOK_SHAPE
  hint: "become"
- name: retries that are no number
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      retries: ⟦often\n" }
  code: PLAYBOOK_SHAPE
  hint: "retries"
- name: a condition that is a mapping
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      when: a⟦: b\n" }
  code: YAML_SYNTAX
  hint: "."
- name: a mistyped argument
  files:
    { p.yml: "- hosts: all\n  tasks:\n    - copy:\n        content: x\n        ⟦dset: /tmp/x\n" }
  code: MODULE_ARGUMENT
  hint: "dest"
- name: a missing argument
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦copy: { content: x }\n" }
  code: MODULE_ARGUMENT
  hint: "doc copy"
- name: an argument given under two names
  files:
    { p.yml: "- hosts: all\n  tasks:\n    - file:\n        path: /tmp/x\n        ⟦dest: /tmp/y\n" }
  code: MODULE_ARGUMENT
  hint: "one of them"
- name: a value that is no choice
  files: { p.yml: "- hosts: all\n  tasks:\n    - file: { path: /tmp/x, state: ⟦directry }\n" }
  code: MODULE_ARGUMENT
  hint: "directory"
- name: an argument that wants a boolean
  files:
    {
      p.yml: "- hosts: all\n  tasks:\n    - copy: { content: x, dest: /tmp/x, backup: ⟦perhaps }\n",
    }
  code: MODULE_ARGUMENT
  hint: "bool"
- name: a mode that is a decimal number
  files: { p.yml: "- hosts: all\n  tasks:\n    - file: { path: /tmp/x, mode: ⟦755 }\n" }
  code: MODULE_ARGUMENT
  hint: '"0755"'
- name: a mode that is no mode
  files: { p.yml: "- hosts: all\n  tasks:\n    - file: { path: /tmp/x, mode: ⟦\"rwxr\" }\n" }
  code: MODULE_ARGUMENT
  hint: "0644"
- name: an argument in the old spelling that cannot be read
  files: { p.yml: "- hosts: all\n  tasks:\n    - file: path=/tmp/x ⟦directory\n" }
  code: MODULE_ARGUMENT
  hint: "key=value"
- name: an unknown meta action
  files: { p.yml: "- hosts: all\n  tasks:\n    - meta: ⟦flush_handler\n" }
  code: MODULE_ARGUMENT
  hint: "flush_handlers"
- name: a template that is not closed
  files: { p.yml: "- hosts: all\n  tasks:\n    - debug:\n        msg: \"hello {{ name⟦\"\n" }
  code: TEMPLATE_SYNTAX
  hint: "complete"
- name: an unknown filter
  files: { p.yml: "- hosts: all\n  tasks:\n    - debug:\n        msg: \"{{ name | ⟦uper }}\"\n" }
  code: TEMPLATE_SYNTAX
  hint: "upper"
- name: an unknown test
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      when: name is ⟦defind\n" }
  code: TEMPLATE_SYNTAX
  hint: "defined"
- name: a lookup that is not supported
  files: { p.yml: "- hosts: all\n  tasks:\n    - debug: { msg: \"{{ ⟦lookup('pip', 'id') }}\" }\n" }
  code: KEYWORD_UNSUPPORTED
  hint: "pipe"
- name: a module of Ansible that is not here yet
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦expect: { url: x, dest: /x }\n" }
  code: KEYWORD_UNSUPPORTED
  hint: "doc"
- name: a condition that is no expression
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      when: name ==⟦\n" }
  code: TEMPLATE_SYNTAX
  hint: "."
- name: an undefined variable
  files:
    {
      p.yml: "- hosts: all\n  gather_facts: false\n  vars: { colour: red }\n  tasks:\n    - debug:\n        msg: \"the {{ ⟦color }}\"\n",
    }
  code: TEMPLATE_UNDEFINED
  hint: "colour"
  isAtRunTime: true
- name: an undefined member
  files:
    {
      p.yml: "- hosts: all\n  gather_facts: false\n  vars: { sky: { colour: blue } }\n  tasks:\n    - debug:\n        msg: \"{{ sky.⟦color }}\"\n",
    }
  code: TEMPLATE_UNDEFINED
  hint: "colour"
  isAtRunTime: true
- name: a wrong type in a template
  files:
    {
      p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - debug:\n        msg: \"{{ 'a' ⟦+ 1 }}\"\n",
    }
  code: TEMPLATE_TYPE
  hint: "."
  isAtRunTime: true
- name: a variable that needs itself
  files:
    {
      p.yml: "- hosts: all\n  gather_facts: false\n  vars:\n    a: \"{{ b }}\"\n    b: \"⟦{{ a }}\"\n  tasks:\n    - debug: { msg: \"{{ b }}\" }\n",
    }
  code: VARIABLE_CYCLE
  hint: "of its own"
  isAtRunTime: true
- name: a file of tasks that is not there
  files: { p.yml: "- hosts: all\n  tasks:\n    - import_tasks: ⟦mising.yml\n" }
  code: PLAYBOOK_SHAPE
  hint: "looked for"
- name: a role that is not there
  files:
    p.yml: "- hosts: all\n  roles:\n    - ⟦webserver\n"
    roles/webserver2/tasks/main.yml: "[]"
  code: PLAYBOOK_SHAPE
  hint: "webserver2"
- name: a mistake in a role's tasks
  files:
    p.yml: "- hosts: all\n  roles: [web]\n"
    roles/web/tasks/main.yml: "- name: x\n  ⟦servce: { name: x }\n"
  code: MODULE_UNKNOWN
  hint: "service"
- name: a pattern with an unknown host
  files: { p.yml: "- hosts: ⟦h2\n  tasks: []\n" }
  code: PATTERN
  hint: "h1"
- name: a group with an unknown key in the inventory
  files:
    p.yml: "- hosts: all\n  tasks: []\n"
    inv.yml: "all:\n  ⟦host:\n    h1:\n"
  argv: [run, p.yml, -i, inv.yml]
  code: INVENTORY
  hint: "hosts"
- name: an inventory range that ends before it begins
  files:
    p.yml: "- hosts: all\n  tasks: []\n"
    inv.ini: "[web]\n⟦web[9:1]\n"
  argv: [run, p.yml, -i, inv.ini]
  code: INVENTORY
  hint: "."
- name: a playbook file that is not there
  files: {}
  argv: [run, nowhere.yml]
  code: FILE_UNREADABLE
  hint: "path"
- name: a mistyped command
  files: {}
  argv: [rum, p.yml]
  code: USAGE
  hint: "run"
- name: an unknown flag
  files: {}
  argv: [run, p.yml, --chek]
  code: USAGE
  hint: "--check"
- name: forks that are no number
  files: { p.yml: "- hosts: all\n  tasks: []\n" }
  argv: [run, p.yml, -f, many]
  code: USAGE
  hint: "--forks"
- name: a limit that matches nothing
  files: { p.yml: "- hosts: all\n  tasks: []\n" }
  argv: [run, p.yml, -i, "h1,", -l, h2]
  code: PATTERN
  hint: "h1|inventory"
- name: an anchor that is inside itself
  files: { p.yml: "- hosts: all\n  vars: { a: &a [⟦*a] }\n" }
  code: YAML_SYNTAX
  hint: "."
- name: a bracket that is not closed
  files: { p.yml: "- hosts: all\n  tags: ⟦[a, b\n  tasks: []\n" }
  code: YAML_SYNTAX
  hint: "closing"
- name: a value with a second colon
  files: { p.yml: "- hosts: all\n  name: a⟦: b\n" }
  code: YAML_SYNTAX
  hint: "quote"
- name: a value that begins with an at sign
  files: { p.yml: "- hosts: all\n  name: ⟦@home\n" }
  code: YAML_SYNTAX
  hint: "quote it"
- name: an unknown escape in double quotes
  files: { p.yml: "- hosts: all\n  name: \"a ⟦\\d\"\n" }
  code: YAML_SYNTAX
  hint: "single quotes|double the"
- name: a second document
  files: { p.yml: "- hosts: all\n---\n⟦- hosts: all\n" }
  code: YAML_SYNTAX
  hint: "remove"
- name: a line that is indented too far
  files: { p.yml: "- hosts: all\n  name: x\n    ⟦tasks: []\n" }
  code: YAML_SYNTAX
  hint: "align"
- name: a key that is not closed by a space
  files: { p.yml: "- hosts: all\n  gather_facts:⟦false\n  tasks: []\n" }
  code: YAML_SYNTAX
  hint: "key: value"
- name: two templates for a merge key
  files: { p.yml: "- hosts: all\n  vars:\n    ⟦<<: 1\n" }
  code: YAML_SYNTAX
  hint: "."
- name: a serial that is misspelt
  files: { p.yml: "- hosts: all\n  ⟦seral: 1\n" }
  code: KEYWORD_UNKNOWN
  hint: "serial"
- name: vars_prompt
  files: { p.yml: "- hosts: all\n  ⟦vars_prompt: []\n" }
  code: KEYWORD_UNSUPPORTED
  hint: "-e"
- name: a play's become that is no boolean
  files: { p.yml: "- hosts: all\n  become: ⟦sometimes\n" }
  code: PLAYBOOK_SHAPE
  hint: "become"
- name: variables that are a list
  files: { p.yml: "- hosts: all\n  vars: ⟦[a]\n" }
  code: PLAYBOOK_SHAPE
  hint: "vars"
- name: tags that are a mapping
  files: { p.yml: "- hosts: all\n  tags: ⟦{ a: b }\n" }
  code: PLAYBOOK_SHAPE
  hint: "tags"
- name: roles that are a text
  files: { p.yml: "- hosts: all\n  roles: ⟦web\n" }
  code: PLAYBOOK_SHAPE
  hint: "- name-of-role"
- name: a role entry without its role
  files: { p.yml: "- hosts: all\n  roles:\n    - ⟦tags: x\n" }
  code: PLAYBOOK_SHAPE
  hint: "role: name"
- name: a keyword of tasks on a play
  files: { p.yml: "- hosts: all\n  ⟦register: x\n" }
  code: KEYWORD_UNKNOWN
  hint: "task"
- name: a register on a block
  files: { p.yml: "- hosts: all\n  tasks:\n    - block: []\n      ⟦register: x\n" }
  code: KEYWORD_UNKNOWN
  hint: "task"
- name: a loop on a block
  files: { p.yml: "- hosts: all\n  tasks:\n    - block: []\n      ⟦loop: [1]\n" }
  code: KEYWORD_UNKNOWN
  hint: "task"
- name: rescue without its block
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      ⟦rescue: []\n" }
  code: KEYWORD_UNKNOWN
  hint: "block"
- name: a listen on a task
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      ⟦listen: x\n" }
  code: KEYWORD_UNKNOWN
  hint: "handler"
- name: a mistyped module of a handler
  files: { p.yml: "- hosts: all\n  handlers:\n    - name: x\n      ⟦servise: { name: x }\n" }
  code: MODULE_UNKNOWN
  hint: "service"
- name: a handler that is not there
  files:
    {
      p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - command: \"true\"\n      notify: ⟦restrt\n  handlers:\n    - name: restart\n      ping:\n",
    }
  code: PLAYBOOK_SHAPE
  hint: "restart"
  isAtRunTime: true
- name: an async that is no number
  files: { p.yml: "- hosts: all\n  tasks:\n    - command: x\n      async: ⟦long\n" }
  code: PLAYBOOK_SHAPE
  hint: "async"
- name: a throttle that is no number
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      throttle: ⟦few\n" }
  code: PLAYBOOK_SHAPE
  hint: "throttle"
- name: an argument in loop_control that there is none of
  files:
    {
      p.yml: "- hosts: all\n  tasks:\n    - ping:\n      loop: [1]\n      loop_control: { ⟦lable: x }\n",
    }
  code: KEYWORD_UNKNOWN
  hint: "label"
- name: a loop over a number
  files:
    {
      p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - ping:\n      loop: ⟦5\n",
    }
  code: TEMPLATE_TYPE
  hint: "."
  isAtRunTime: true
- name: module_defaults of a module that there is none of
  files: { p.yml: "- hosts: all\n  module_defaults:\n    ⟦copyy: { mode: \"0644\" }\n" }
  code: MODULE_UNKNOWN
  hint: "copy"
- name: module_defaults of an argument that there is none of
  files: { p.yml: "- hosts: all\n  module_defaults:\n    copy: { ⟦moed: \"0644\" }\n" }
  code: MODULE_ARGUMENT
  hint: "mode"
- name: an argument of args that there is none of
  files:
    { p.yml: "- hosts: all\n  tasks:\n    - command: ls\n      args:\n        ⟦chdri: /tmp\n" }
  code: MODULE_ARGUMENT
  hint: "chdir"
- name: args that are a text
  files: { p.yml: "- hosts: all\n  tasks:\n    - command: ls\n      args: ⟦chdir=/tmp\n" }
  code: PLAYBOOK_SHAPE
  hint: "below args"
- name: a state of a package
  files: { p.yml: "- hosts: all\n  tasks:\n    - apt: { name: x, state: ⟦instaled }\n" }
  code: MODULE_ARGUMENT
  hint: "."
- name: a state of a service
  files: { p.yml: "- hosts: all\n  tasks:\n    - service: { name: x, state: ⟦start }\n" }
  code: MODULE_ARGUMENT
  hint: "started"
- name: a line that lineinfile is not told
  files: { p.yml: "- hosts: all\n  tasks:\n    - lineinfile: { path: /x, ⟦lin: y }\n" }
  code: MODULE_ARGUMENT
  hint: "line"
- name: an ini_file without its path
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦ini_file: { section: a }\n" }
  code: MODULE_ARGUMENT
  hint: "doc ini_file"
- name: a user's number that is none
  files: { p.yml: "- hosts: all\n  tasks:\n    - user: { name: x, uid: ⟦many }\n" }
  code: MODULE_ARGUMENT
  hint: "int"
- name: a get_url without its address
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦get_url: { dest: /x }\n" }
  code: MODULE_ARGUMENT
  hint: "doc get_url"
- name: a method of uri in an unknown argument
  files: { p.yml: "- hosts: all\n  tasks:\n    - uri: { url: http://x, ⟦metod: GET }\n" }
  code: MODULE_ARGUMENT
  hint: "method"
- name: a git without its folder
  files: { p.yml: "- hosts: all\n  tasks:\n    - git: { repo: x, ⟦destination: /x }\n" }
  code: MODULE_ARGUMENT
  hint: "."
- name: a cron with a job that is misspelt
  files: { p.yml: "- hosts: all\n  tasks:\n    - cron: { name: x, ⟦jobb: y }\n" }
  code: MODULE_ARGUMENT
  hint: "job"
- name: a mount without a state
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦mount: { path: /x }\n" }
  code: MODULE_ARGUMENT
  hint: "doc mount"
- name: a chain of iptables in the wrong argument
  files: { p.yml: "- hosts: all\n  tasks:\n    - iptables: { ⟦chian: INPUT }\n" }
  code: MODULE_ARGUMENT
  hint: "chain"
- name: an archive without its place
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦unarchive: { src: x.tar }\n" }
  code: MODULE_ARGUMENT
  hint: "doc unarchive"
- name: a wait_for with a port that is none
  files: { p.yml: "- hosts: all\n  tasks:\n    - wait_for: { port: ⟦ssh }\n" }
  code: MODULE_ARGUMENT
  hint: "int"
- name: an authorized_key of nobody
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦authorized_key: { key: x }\n" }
  code: MODULE_ARGUMENT
  hint: "doc authorized_key"
- name: a sysctl with a value that is misspelt
  files: { p.yml: "- hosts: all\n  tasks:\n    - sysctl: { name: a.b, ⟦vale: 1 }\n" }
  code: MODULE_ARGUMENT
  hint: "value"
- name: a template without its source
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦template: { dest: /x }\n" }
  code: MODULE_ARGUMENT
  hint: "doc template"
- name: an assert without its conditions
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦assert: { msg: x }\n" }
  code: MODULE_ARGUMENT
  hint: "doc assert"
- name: a condition of assert that is no expression
  files: { p.yml: "- hosts: all\n  tasks:\n    - assert:\n        that: a is ⟦odd1\n" }
  code: TEMPLATE_SYNTAX
  hint: "odd"
- name: an add_host without a name
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦add_host: { groups: x }\n" }
  code: MODULE_ARGUMENT
  hint: "doc add_host"
- name: an include_tasks without a file
  files: { p.yml: "- hosts: all\n  tasks:\n    - ⟦include_tasks: {}\n" }
  code: MODULE_ARGUMENT
  hint: "name.yml"
- name: an include_role with an unknown argument
  files: { p.yml: "- hosts: all\n  tasks:\n    - include_role: { name: x, ⟦task_from: y }\n" }
  code: MODULE_ARGUMENT
  hint: "tasks_from"
- name: a loop on an import
  files:
    p.yml: "- hosts: all\n  tasks:\n    - import_tasks: t.yml\n      loop: ⟦[1]\n"
    t.yml: "[]"
  code: KEYWORD_UNSUPPORTED
  hint: "include_tasks"
- name: an import whose name is a host's
  files: { p.yml: "- hosts: all\n  tasks:\n    - import_tasks: \"{{ ⟦inventory_hostname }}.yml\"\n" }
  code: PLAYBOOK_SHAPE
  hint: "include_tasks"
- name: a playbook that imports itself
  files: { p.yml: "- ⟦import_playbook: p.yml\n" }
  code: PLAYBOOK_SHAPE
  hint: "remove"
- name: an import_playbook with a keyword of plays
  files: { p.yml: "- import_playbook: q.yml\n  ⟦become: true\n", q.yml: "[]" }
  code: KEYWORD_UNKNOWN
  hint: "vars"
- name: an imported playbook that is not there
  files: { p.yml: "- import_playbook: ⟦mising.yml\n" }
  code: PLAYBOOK_SHAPE
  hint: "looked for"
- name: a module of a collection that is not here, in what is read first
  files:
    p.yml: "- hosts: all\n  roles: [web]\n"
    roles/web/tasks/main.yml: "- ⟦community.general.nothing_here:\n  when: false\n"
  code: MODULE_UNKNOWN
  hint: "cluster-os doc"
- name: a module of a collection that is not here, in a file that is included
  files:
    p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - include_tasks: t.yml\n"
    t.yml: "- ⟦community.general.nothing_here:\n    a: b\n"
  code: MODULE_UNKNOWN
  hint: "cluster-os doc"
  isAtRunTime: true
- name: a mistyped keyword beside a module of a collection that is not here
  files:
    p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - include_tasks: t.yml\n"
    t.yml: "- community.general.pingg:\n  ⟦whn: a\n"
  code: MODULE_UNKNOWN
  hint: "when"
  isAtRunTime: true
- name: a mistake in a file that is included
  files:
    p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - include_tasks: t.yml\n"
    t.yml: "- ⟦pingg:\n"
  code: MODULE_UNKNOWN
  hint: "ping"
  isAtRunTime: true
- name: a mistake in a role's handlers
  files:
    p.yml: "- hosts: all\n  roles: [web]\n"
    roles/web/handlers/main.yml: "- name: x\n  ping:\n  ⟦whn: a\n"
  code: MODULE_UNKNOWN
  hint: "when"
- name: a role's defaults that are a list
  files:
    p.yml: "- hosts: all\n  roles: [web]\n"
    roles/web/defaults/main.yml: "⟦- a\n"
  code: PLAYBOOK_SHAPE
  hint: "name: value"
- name: a role that depends on itself
  files:
    p.yml: "- hosts: all\n  roles: [web]\n"
    roles/web/meta/main.yml: "dependencies:\n  - ⟦web\n"
  code: PLAYBOOK_SHAPE
  hint: "web -> web"
- name: an entry point given twice in a role's argument specs
  files:
    p.yml: "- hosts: all\n  roles: [web]\n"
    roles/web/meta/argument_specs.yml: "argument_specs:\n  main: {}\n  ⟦main: {}\n"
    roles/web/tasks/main.yml: "[]"
  code: YAML_SYNTAX
  hint: "remove"
- name: a file of variables that is not there
  files: { p.yml: "- hosts: all\n  vars_files:\n    - ⟦mising.yml\n" }
  code: FILE_UNREADABLE
  hint: "looked for"
- name: a file of variables that is a list
  files: { p.yml: "- hosts: all\n  vars_files: [v.yml]\n", v.yml: "⟦- a\n" }
  code: PLAYBOOK_SHAPE
  hint: "name: value"
- name: a key given twice in a file of variables
  files: { p.yml: "- hosts: all\n  vars_files: [v.yml]\n", v.yml: "a: 1\n⟦a: 2\n" }
  code: YAML_SYNTAX
  hint: "remove"
- name: group_vars that are no mapping
  files:
    p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - debug: { msg: \"{{ a }}\" }\n"
    inv.yml: "all: { hosts: { h1: } }\n"
    group_vars/all.yml: "⟦- a\n"
  argv: [run, p.yml, -i, inv.yml]
  code: INVENTORY
  hint: "."
- name: a vault without its password
  files: { p.yml: "- hosts: all\n  vars_files: [v.yml]\n", v.yml: "⟦$ANSIBLE_VAULT;1.1;AES256\n33623263316335393136376162663436333835313838323931623831333639633664303434373138\n3032383437613465356633653532623231323237396161350a353732373365666334333963373338\n31336466636130646231366166663166356531306463663134353465656339373532656366636164\n6331623962363833650a323639313138313939373039653137633361646435623033636133383765\n3633\n" }
  code: VAULT
  hint: "--vault|password"
- name: a bracket of a template that is not closed
  files: { p.yml: "- hosts: all\n  tasks:\n    - debug:\n        msg: \"{{ (a ⟦}}\"\n" }
  code: TEMPLATE_SYNTAX
  hint: "."
- name: braces within a condition
  files: { p.yml: "- hosts: all\n  tasks:\n    - ping:\n      when: a == ⟦{{ b }}\n" }
  code: TEMPLATE_SYNTAX
  hint: "without braces"
- name: a filter in a template file
  files:
    p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - template: { src: t.j2, dest: FOLDER/out, mode: \"0644\" }\n"
    t.j2: "one\n{{ 'a' | ⟦uper }}\n"
  code: TEMPLATE_SYNTAX
  hint: "upper"
  isAtRunTime: true
- name: a name in a template file
  files:
    p.yml: "- hosts: all\n  gather_facts: false\n  vars: { colour: red }\n  tasks:\n    - template: { src: t.j2, dest: FOLDER/out, mode: \"0644\" }\n"
    t.j2: "one\ntwo {{ ⟦color }}\n"
  code: TEMPLATE_UNDEFINED
  hint: "colour"
  isAtRunTime: true
- name: a block of a template file that is not closed
  files:
    p.yml: "- hosts: all\n  gather_facts: false\n  tasks:\n    - template: { src: t.j2, dest: FOLDER/out, mode: \"0644\" }\n"
    t.j2: "{% ⟦for a in [1] %}\n"
  code: TEMPLATE_SYNTAX
  hint: "."
  isAtRunTime: true
- name: an index beyond a list
  files:
    {
      p.yml: "- hosts: all\n  gather_facts: false\n  vars: { l: [1] }\n  tasks:\n    - debug:\n        msg: \"{{ l⟦[4] }}\"\n",
    }
  code: TEMPLATE_UNDEFINED
  hint: "."
  isAtRunTime: true
- name: an extra variable that cannot be read
  files: { p.yml: "- hosts: all\n" }
  argv: [run, p.yml, -i, "h1,", -e, "a=1 b"]
  where: "-e #1:1:5"
  code: MODULE_ARGUMENT
  hint: "key=value"
- name: extra variables in broken JSON
  files: { p.yml: "- hosts: all\n" }
  argv: [run, p.yml, -i, "h1,", -e, "{a: 1"]
  where: "-e #1:1:1"
  code: YAML_SYNTAX
  hint: "closing"
- name: a group that is its own child
  files:
    p.yml: "- hosts: all\n"
    inv.ini: "[a:children]\nb\n[b:children]\n⟦a\n"
  argv: [run, p.yml, -i, inv.ini]
  code: INVENTORY
  hint: "."
- name: a section of an inventory that is unknown
  files: { p.yml: "- hosts: all\n", inv.ini: "⟦[web:hots]\nh1\n" }
  argv: [run, p.yml, -i, inv.ini]
  code: INVENTORY
  hint: "vars"
- name: a pattern with a subscript beyond the group
  files: { p.yml: "- hosts: ⟦all[7]\n" }
  code: PATTERN
  hint: "from 0"
- name: an output that there is none of
  files: { p.yml: "- hosts: all\n" }
  argv: [run, p.yml, -i, "h1,", --output, yaml]
  code: USAGE
  hint: "json"
- name: a mistyped action of vault
  files: {}
  argv: [vault, encript, x]
  code: USAGE
  hint: "encrypt"
- name: a rule of lint that there is none of
  files: { p.yml: "- hosts: all\n" }
  argv: [lint, p.yml, --skip-rule, no-chagned-when]
  code: USAGE
  hint: "no-changed-when"
