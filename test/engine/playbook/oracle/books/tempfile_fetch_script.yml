# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - tempfile: { path: "{{ work }}", prefix: p., suffix: .s }
      register: t
    - debug: { msg: "{{ t.path | basename is match('p\\..*\\.s$') }} {{ t.changed }} {{ t.state }}" }
    - command: rm {{ t.path }}
    - tempfile: { path: "{{ work }}", state: directory }
      register: t
    - command: rmdir {{ t.path }}
    - copy: { content: data, dest: "{{ work }}/f" }
    - fetch: { src: "{{ work }}/f", dest: "{{ work }}/got/", flat: true }
    - fetch: { src: "{{ work }}/f", dest: "{{ work }}/got/", flat: true }
    - fetch: { src: "{{ work }}/nosuch", dest: "{{ work }}/got/", flat: true, fail_on_missing: false }
    - copy: { content: "#!/bin/sh\necho script $1\n", dest: "{{ work }}/s.sh", mode: "0755" }
    - script: "{{ work }}/s.sh arg"
      register: r
    - debug: { msg: "{{ r.stdout_lines }} {{ r.rc }}" }
    - script: { cmd: "{{ work }}/s.sh", creates: "{{ work }}/f" }
