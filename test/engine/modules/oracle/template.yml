- name: template
  hosts: all
  gather_facts: false
  ignore_errors: true
  vars: { port: 80, names: [a, b] }
  tasks:
    - name: "template: make the folder"
      file: { path: /srv/oracle/template, state: directory, mode: "0755" }
    - name: "template: a template"
      template: { src: a.j2, dest: /srv/oracle/template/a, mode: "0640" }
    - name: "template: it again"
      template: { src: a.j2, dest: /srv/oracle/template/a, mode: "0640" }
    - name: "template: into a folder"
      template: { src: a.j2, dest: /srv/oracle/template/ }
    - name: "template: with blocks kept"
      template: { src: a.j2, dest: /srv/oracle/template/kept, trim_blocks: false }
    - name: "template: with blanks dropped"
      template: { src: a.j2, dest: /srv/oracle/template/dropped, lstrip_blocks: true }
    - name: "template: with other ends of lines"
      template: { src: a.j2, dest: /srv/oracle/template/crlf, newline_sequence: '\r\n' }
    - name: "template: with other marks"
      template:
        {
          src: marks.j2,
          dest: /srv/oracle/template/marks,
          variable_start_string: "[[",
          variable_end_string: "]]",
          block_start_string: "[%",
          block_end_string: "%]",
        }
    - name: "template: with a name that is not there"
      template: { src: missing.j2, dest: /srv/oracle/template/x }
    - name: "template: with an undefined variable"
      template: { src: bad.j2, dest: /srv/oracle/template/bad }
    - name: "template: without force"
      template: { src: marks.j2, dest: /srv/oracle/template/a, force: false }
    - name: "template: end state"
      shell: "find /srv/oracle/template -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/template -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
