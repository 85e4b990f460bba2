- name: block
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "block: make the folder"
      file: { path: /srv/oracle/block, state: directory, mode: "0755" }
    - name: "block: a file"
      copy: { content: "a=1\nb=2\na=3\nlast", dest: /srv/oracle/block/f }
    - name: "block: another file"
      copy: { content: "one 1\ntwo 2\n[sec]\none 3\n[end]\none 4\n", dest: /srv/oracle/block/r }
    - name: "block: a block"
      blockinfile: { path: /srv/oracle/block/f, block: "x\ny" }
    - name: "block: it again"
      blockinfile: { path: /srv/oracle/block/f, block: "x\ny\n" }
    - name: "block: other lines"
      blockinfile: { path: /srv/oracle/block/f, block: z }
    - name: "block: another mark"
      blockinfile: { path: /srv/oracle/block/f, block: q, marker: "; {mark} m", insertafter: "^a=" }
    - name: "block: before a line"
      blockinfile: { path: /srv/oracle/block/f, block: w, marker: "- {mark}", insertbefore: "^a=" }
    - name: "block: at the beginning"
      blockinfile: { path: /srv/oracle/block/f, block: top, marker: "+ {mark}", insertbefore: BOF }
    - name: "block: no match"
      blockinfile: { path: /srv/oracle/block/f, block: nm, marker: "! {mark}", insertafter: "^zz" }
    - name: "block: over lines"
      blockinfile: { path: /srv/oracle/block/f, block: ml, marker: "@ {mark}", insertafter: "(?m)^b=2" }
    - name: "block: words of its own"
      blockinfile: { path: /srv/oracle/block/f, block: own, marker: "<{mark}>", marker_begin: open, marker_end: shut }
    - name: "block: removed"
      blockinfile: { path: /srv/oracle/block/f, state: absent, marker: "; {mark} m" }
    - name: "block: removed again"
      blockinfile: { path: /srv/oracle/block/f, state: absent, marker: "; {mark} m" }
    - name: "block: emptied"
      blockinfile: { path: /srv/oracle/block/f, block: "", marker: "- {mark}" }
    - name: "block: a mode"
      blockinfile: { path: /srv/oracle/block/f, block: z, mode: "0600" }
    - name: "block: a missing file"
      blockinfile: { path: /srv/oracle/block/none, block: x }
    - name: "block: a missing file absent"
      blockinfile: { path: /srv/oracle/block/none, state: absent }
    - name: "block: a missing file made absent"
      blockinfile: { path: /srv/oracle/block/none, state: absent, create: true }
    - name: "block: a new file"
      blockinfile: { path: /srv/oracle/block/new, block: x, create: true, mode: "0640" }
    - name: "block: a folder"
      blockinfile: { path: /srv/oracle/block, block: x }
    - name: "block: a validation"
      blockinfile: { path: /srv/oracle/block/f, block: v, validate: "grep -q v %s" }
    - name: "block: replace"
      replace: { path: /srv/oracle/block/r, regexp: "^one", replace: uno }
    - name: "block: replace again"
      replace: { path: /srv/oracle/block/r, regexp: "^one", replace: uno }
    - name: "block: groups"
      replace: { path: /srv/oracle/block/r, regexp: '(\w+) (\d)', replace: '\2 \1' }
    - name: "block: after"
      replace: { path: /srv/oracle/block/r, regexp: uno, replace: x, after: 'sec' }
    - name: "block: before"
      replace: { path: /srv/oracle/block/r, regexp: '[0-9]', replace: y, before: 'sec' }
    - name: "block: between"
      replace: { path: /srv/oracle/block/r, regexp: x, replace: between, after: 'sec.', before: '.end' }
    - name: "block: nowhere"
      replace: { path: /srv/oracle/block/r, regexp: x, replace: y, after: nothere }
    - name: "block: same"
      replace: { path: /srv/oracle/block/r, regexp: uno, replace: uno }
    - name: "block: replace mode"
      replace: { path: /srv/oracle/block/r, regexp: nothing, mode: '0600' }
    - name: "block: replace missing"
      replace: { path: /srv/oracle/block/none, regexp: x }
    - name: "block: named"
      replace: { path: /srv/oracle/block/r, regexp: '(?P<n>y+)', replace: '<\g<n>>' }
    - name: "block: text"
      command: cat /srv/oracle/block/f /srv/oracle/block/new /srv/oracle/block/r
    - name: "block: a folder to search"
      file: { path: /srv/oracle/block/d/sub/deep, state: directory }
    - name: "block: a file a.txt"
      copy: { content: "one\ntwo\n", dest: /srv/oracle/block/d/a.txt, mode: "0644" }
    - name: "block: a file b.log"
      copy: { content: "0123456789", dest: /srv/oracle/block/d/b.log, mode: "0600" }
    - name: "block: a file .hid"
      copy: { content: "h", dest: /srv/oracle/block/d/.hid, mode: "0644" }
    - name: "block: a file sub/c.txt"
      copy: { content: "", dest: /srv/oracle/block/d/sub/c.txt, mode: "0644" }
    - name: "block: a file sub/deep/d.txt"
      copy: { content: "two\n", dest: /srv/oracle/block/d/sub/deep/d.txt, mode: "0644" }
    - name: "block: a link to find"
      file: { src: a.txt, dest: /srv/oracle/block/d/l, state: link }
    - name: "block: old"
      file: { path: /srv/oracle/block/d/b.log, state: touch, modification_time: "202001010000.00" }
    - name: "block: find files"
      find: { paths: /srv/oracle/block/d, hidden: false }
    - name: "block: find all below"
      find: { paths: /srv/oracle/block/d, recurse: true }
    - name: "block: find by pattern"
      find: { paths: /srv/oracle/block/d, recurse: true, patterns: '*.txt,*.log', excludes: 'a*' }
    - name: "block: find by expression"
      find: { paths: /srv/oracle/block/d, recurse: true, use_regex: true, patterns: '^[ab].*' }
    - name: "block: find hidden"
      find: { paths: /srv/oracle/block/d, hidden: true }
    - name: "block: find folders"
      find: { paths: /srv/oracle/block/d, file_type: directory, recurse: true }
    - name: "block: find links"
      find: { paths: /srv/oracle/block/d, file_type: link }
    - name: "block: find any"
      find: { paths: /srv/oracle/block/d, file_type: any, recurse: true }
    - name: "block: find deep"
      find: { paths: /srv/oracle/block/d, recurse: true, depth: 2 }
    - name: "block: find shallow"
      find: { paths: /srv/oracle/block/d, recurse: true, depth: 1 }
    - name: "block: find large"
      find: { paths: /srv/oracle/block/d, size: '5' }
    - name: "block: find small"
      find: { paths: /srv/oracle/block/d, size: '-5' }
    - name: "block: find old"
      find: { paths: /srv/oracle/block/d, age: 1w }
    - name: "block: find young"
      find: { paths: /srv/oracle/block/d, age: -1w }
    - name: "block: find lines"
      find: { paths: /srv/oracle/block/d, contains: tw, recurse: true }
    - name: "block: find content"
      find: { paths: /srv/oracle/block/d, contains: wo, recurse: true, read_whole_file: true }
    - name: "block: find within a line"
      find: { paths: /srv/oracle/block/d, contains: wo, recurse: true }
    - name: "block: find checksums"
      find: { paths: /srv/oracle/block/d, get_checksum: true }
    - name: "block: find nowhere"
      find: { paths: [/srv/oracle/block/none, /srv/oracle/block/d/sub] }
    - name: "block: find a wrong age"
      find: { paths: /srv/oracle/block, age: x }
    - name: "block: a wrong size"
      find: { paths: /srv/oracle/block, size: x }
    - name: "block: a temporary file"
      tempfile: { suffix: .x }
    - name: "block: a temporary folder"
      tempfile: { state: directory, prefix: p., path: /srv/oracle/block }
    - name: "block: temporary nowhere"
      tempfile: { path: /srv/oracle/block/none }
