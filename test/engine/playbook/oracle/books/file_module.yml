# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - file: { path: "{{ work }}/a/b/c", state: directory, mode: "0711" }
    - file: { path: "{{ work }}/a/b/c", state: directory, mode: "0711" }
    - file: { path: "{{ work }}/t", state: touch, mode: "0600" }
    - file: { path: "{{ work }}/t", state: touch, access_time: preserve, modification_time: preserve }
    - file: { src: t, path: "{{ work }}/link", state: link }
    - file: { src: t, path: "{{ work }}/link", state: link }
    - file: { src: "{{ work }}/t", path: "{{ work }}/hard", state: hard }
    - file: { path: "{{ work }}/t", mode: go+r }
    - file: { path: "{{ work }}/nosuch", mode: "0600" }
      ignore_errors: true
    - file: { path: "{{ work }}/nosuch", state: absent }
    - file: { path: "{{ work }}/a", state: absent }
    - file: { path: "{{ work }}/t", state: file }
      register: r
    - debug: { msg: "{{ r.mode }} {{ r.state }} {{ r.size }}" }
    - file: { path: "{{ work }}/t", state: directory }
      ignore_errors: true
