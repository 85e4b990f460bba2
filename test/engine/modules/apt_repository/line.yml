- name: makes a file that is named after the archive
  params: { repo: "deb [arch=amd64] https://user:word@example.org/x/debian trixie main", update_cache: false }
  expect:
    status: changed
    result: { repo: "deb [arch=amd64] https://user:word@example.org/x/debian trixie main", state: present, sources_added: [/etc/apt/sources.list.d/example_org_x_debian.list] }
    after: { files: { /etc/apt/sources.list.d/example_org_x_debian.list: { mode: "0644", content: "deb [arch=amd64] https://user:word@example.org/x/debian trixie main\n" } } }
- name: takes the name and mode that it is given, and keeps a comment
  params: { repo: "deb http://e.org/d s main # why", filename: own, mode: "0600", update_cache: false }
  expect:
    status: changed
    after: { files: { /etc/apt/sources.list.d/own.list: { mode: "0600", content: "deb http://e.org/d s main # why\n" } } }
- name: finds a source in any file, however it is spaced
  params: { repo: "deb  http://e.org/d   s main" }
  state: { files: { /etc/apt/sources.list.d/odd.list: { content: "# top\ndeb http://e.org/d s  main # x\n" } } }
  expect: { status: ok, lacks: [sources_added] }
- name: switches on a source that is switched off and leaves other lines alone
  params: { repo: "deb http://e.org/d s main", update_cache: false }
  state: { files: { /etc/apt/sources.list.d/off.list: { content: "# a  note\n# deb http://e.org/d s main # later\n" } } }
  expect:
    status: changed
    after: { files: { /etc/apt/sources.list.d/off.list: { content: "# a  note\ndeb http://e.org/d s main # later\n" } } }
- name: ends a file that is there
  params: { repo: "deb http://e.org/more s main", filename: own, update_cache: false }
  state: { files: { /etc/apt/sources.list.d/own.list: { content: "deb http://e.org/d s main\n", mode: "0600" } } }
  expect:
    status: changed
    after: { files: { /etc/apt/sources.list.d/own.list: { mode: "0600", content: "deb http://e.org/d s main\ndeb http://e.org/more s main\n" } } }
- name: removes one of two, and a file without lines whole
  params: { repo: "deb http://e.org/d s main", state: absent, update_cache: false }
  state:
    files:
      /etc/apt/sources.list.d/a.list: { content: "deb http://e.org/d s main\n" }
      /etc/apt/sources.list.d/b.list: { content: "deb http://e.org/d s main\ndeb http://e.org/x s main\n" }
  expect:
    status: changed
    after: { files: { /etc/apt/sources.list.d/a.list: null, /etc/apt/sources.list.d/b.list: { content: "deb http://e.org/x s main\n" } } }
- name: finds nothing to remove
  params: { repo: "deb http://e.org/d s main", state: absent }
  expect: { status: ok }
- name: fetches the lists, and puts the file back when that fails
  params: { repo: "deb http://e.org/d s main", update_cache_retries: 2 }
  expect:
    status: changed
    changes: [create directory /etc/apt, create directory /etc/apt/sources.list.d, write /etc/apt/sources.list.d/e_org_d.list, fetch the lists of packages]
    script: [apt-get -q, rm -f -- /etc/apt/sources.list.d/e_org_d.list, '-ge 2 ]']
- name: refuses what is no source
  params: { repo: "http://e.org/d s main" }
  expect: { status: failed, message: "not a valid package source: http://e.org/d s main" }
- name: refuses a personal archive by name
  params: { repo: "ppa:a/b" }
  expect: { status: failed, message: /ppa.*not supported/ }
- name: leaves a source that is switched off when it shall be absent
  params: { repo: "deb http://e.org/d s main", state: absent }
  state: { files: { /etc/apt/sources.list.d/off.list: { content: "# deb http://e.org/d s main\n" } } }
  expect: { status: ok }
