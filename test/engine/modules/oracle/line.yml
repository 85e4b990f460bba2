- name: line
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "line: make the folder"
      file: { path: /srv/oracle/line, state: directory, mode: "0755" }
    - name: "line: a file"
      copy: { content: "a=1\n#b=2\nc=3\n\nc=4\n", dest: /srv/oracle/line/f }
    - name: "line: a line that is there"
      lineinfile: { path: /srv/oracle/line/f, line: a=1 }
    - name: "line: a new line"
      lineinfile: { path: /srv/oracle/line/f, line: z=9 }
    - name: "line: a match"
      lineinfile: { path: /srv/oracle/line/f, regexp: "^#?b=", line: b=5 }
    - name: "line: the match again"
      lineinfile: { path: /srv/oracle/line/f, regexp: "^#?b=", line: b=5 }
    - name: "line: the last of several"
      lineinfile: { path: /srv/oracle/line/f, regexp: "^c=", line: c=7 }
    - name: "line: the first of several"
      lineinfile: { path: /srv/oracle/line/f, regexp: "^c=", line: c=8, firstmatch: true }
    - name: "line: no match"
      lineinfile: { path: /srv/oracle/line/f, regexp: "^q=", line: q=1 }
    - name: "line: after a line"
      lineinfile: { path: /srv/oracle/line/f, line: after, insertafter: "^a=" }
    - name: "line: before a line"
      lineinfile: { path: /srv/oracle/line/f, line: before, insertbefore: "^a=" }
    - name: "line: at the beginning"
      lineinfile: { path: /srv/oracle/line/f, line: top, insertbefore: BOF }
    - name: "line: at the end"
      lineinfile: { path: /srv/oracle/line/f, line: end, insertafter: EOF }
    - name: "line: after no line"
      lineinfile: { path: /srv/oracle/line/f, line: nowhere, insertafter: "^never" }
    - name: "line: groups"
      lineinfile: { path: /srv/oracle/line/f, regexp: '^(c)=(\d)$', line: '\2=\1', backrefs: true }
    - name: "line: groups without a match"
      lineinfile: { path: /srv/oracle/line/f, regexp: "^(never)", line: '\1', backrefs: true }
    - name: "line: a text"
      lineinfile: { path: /srv/oracle/line/f, search_string: "q=1", line: q=2 }
    - name: "line: remove by pattern"
      lineinfile: { path: /srv/oracle/line/f, regexp: "^c", state: absent }
    - name: "line: remove it again"
      lineinfile: { path: /srv/oracle/line/f, regexp: "^c", state: absent }
    - name: "line: remove a line"
      lineinfile: { path: /srv/oracle/line/f, line: top, state: absent }
    - name: "line: remove a text"
      lineinfile: { path: /srv/oracle/line/f, search_string: "befo", state: absent }
    - name: "line: from a file that is not there"
      lineinfile: { path: /srv/oracle/line/none, line: x, state: absent }
    - name: "line: to a file that is not there"
      lineinfile: { path: /srv/oracle/line/none, line: x }
    - name: "line: to a new file"
      lineinfile: { path: /srv/oracle/line/deep/new, line: x, create: true, mode: "0600" }
    - name: "line: only a mode"
      lineinfile: { path: /srv/oracle/line/f, line: end, mode: "0600" }
    - name: "line: a line and a mode"
      lineinfile: { path: /srv/oracle/line/f, line: more, mode: "0644" }
    - name: "line: a backup"
      lineinfile: { path: /srv/oracle/line/f, line: saved, backup: true }
    - name: "line: a validation that fails"
      lineinfile: { path: /srv/oracle/line/f, line: bad, validate: "false %s" }
    - name: "line: a file without an end"
      copy: { content: "a\nb", dest: /srv/oracle/line/g }
    - name: "line: a line after its end"
      lineinfile: { path: /srv/oracle/line/g, line: c }
    - name: "line: a file that ends with the line"
      copy: { content: "a\nb", dest: /srv/oracle/line/h }
    - name: "line: the line that has no end"
      lineinfile: { path: /srv/oracle/line/h, line: b }
    - name: "line: ends of another kind"
      copy: { content: "a\r\nb\r\n", dest: /srv/oracle/line/crlf }
    - name: "line: a line among them"
      lineinfile: { path: /srv/oracle/line/crlf, regexp: "^a", line: A }
    - name: "line: groups without a pattern"
      lineinfile: { path: /srv/oracle/line/f, line: x, backrefs: true }
    - name: "line: no line"
      lineinfile: { path: /srv/oracle/line/f, state: present }
    - name: "line: a folder"
      lineinfile: { path: /srv/oracle/line/deep, line: x }
    - name: "line: end state"
      shell: "find /srv/oracle/line -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/line -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
