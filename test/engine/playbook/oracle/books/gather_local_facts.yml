- hosts: h1
  gather_facts: false
  tasks:
    - file: { path: "{{ work }}/facts.d", state: directory, mode: "0755" }
    - copy: { dest: "{{ work }}/facts.d/own.fact", content: '{"one": 1}', mode: "0644" }
    - copy: { dest: "{{ work }}/facts.d/table.fact", content: "[part]\nkey=value\n", mode: "0644" }
    - copy: { dest: "{{ work }}/facts.d/told.fact", content: "#!/bin/sh\necho '[1, 2]'\n", mode: "0755" }
- hosts: h1
  gather_facts: true
  gather_subset: ["!all", "!min", local]
  gather_timeout: 5
  fact_path: "{{ work }}/facts.d"
  tasks:
    - debug: { var: ansible_local }
    - debug: { msg: "{{ ansible_local.own.one }} {{ ansible_hostname | default('not gathered') }}" }
