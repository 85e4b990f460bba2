# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - file: { path: "{{ work }}/parts", state: directory }
    - copy: { content: "{{ item }}\n", dest: "{{ work }}/parts/{{ item }}" }
      loop: [b, a]
    - assemble: { src: "{{ work }}/parts", dest: "{{ work }}/all", delimiter: "---" }
    - assemble: { src: "{{ work }}/parts", dest: "{{ work }}/all", delimiter: "---" }
    - community.general.ini_file: { path: "{{ work }}/i", section: s, option: o, value: v, mode: "0644" }
    - community.general.ini_file: { path: "{{ work }}/i", section: s, option: o, value: v, mode: "0644" }
    - community.general.ini_file: { path: "{{ work }}/i", section: s, option: p, value: "1" }
    - community.general.ini_file: { path: "{{ work }}/i", section: s, option: o, state: absent }
    - command: { cmd: tar -cf a.tar parts, chdir: "{{ work }}" }
    - file: { path: "{{ work }}/out", state: directory }
    - unarchive: { src: "{{ work }}/a.tar", dest: "{{ work }}/out", remote_src: true }
    - unarchive: { src: "{{ work }}/a.tar", dest: "{{ work }}/out", remote_src: true }
    - file: { path: "{{ work }}/a.tar", state: absent }
