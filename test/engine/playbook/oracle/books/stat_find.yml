# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - file: { path: "{{ work }}/d/e", state: directory, mode: "0755" }
    - copy: { content: "{{ item }}", dest: "{{ work }}/d/{{ item }}", mode: "0644" }
      loop: [one.txt, two.txt, three.log, .hid]
    - stat: { path: "{{ work }}/d/one.txt" }
      register: s
    - debug: { msg: "{{ s.stat.exists }} {{ s.stat.size }} {{ s.stat.mode }} {{ s.stat.isreg }} {{ s.stat.isdir }} {{ s.stat.checksum }}" }
    - stat: { path: "{{ work }}/nosuch" }
      register: s
    - debug: { msg: "{{ s.stat }}" }
    - stat: { path: "{{ work }}/d/one.txt", checksum_algorithm: sha256, get_mime: false }
      register: s
    - debug: { msg: "{{ s.stat.checksum }}" }
    - find: { paths: "{{ work }}/d", patterns: "*.txt" }
      register: f
    - debug: { msg: "{{ f.files | map(attribute='path') | map('basename') | sort | list }} {{ f.matched }}" }
    - find: { paths: "{{ work }}", recurse: true, file_type: any, hidden: true }
      register: f
    - debug: { msg: "{{ f.files | map(attribute='path') | map('basename') | sort | list }}" }
    - find: { paths: "{{ work }}/d", contains: "t.*", use_regex: true, patterns: "^o" }
      register: f
    - debug: { msg: "{{ f.matched }} {{ f.examined }}" }
    - slurp: { src: "{{ work }}/d/one.txt" }
      register: s
    - debug: { msg: "{{ s.content | b64decode }} {{ s.encoding }}" }
