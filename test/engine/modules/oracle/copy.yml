- name: copy
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "copy: make the folder"
      file: { path: /srv/oracle/copy, state: directory, mode: "0755" }
    - name: "copy: a content"
      copy: { content: "hello\n", dest: /srv/oracle/copy/a }
    - name: "copy: the content again"
      copy: { content: "hello\n", dest: /srv/oracle/copy/a }
    - name: "copy: another content"
      copy: { content: "bye\n", dest: /srv/oracle/copy/a }
    - name: "copy: another mode"
      copy: { content: "bye\n", dest: /srv/oracle/copy/a, mode: "0600" }
    - name: "copy: a new content keeps the mode"
      copy: { content: "x", dest: /srv/oracle/copy/a }
    - name: "copy: an owner"
      copy: { content: "x", dest: /srv/oracle/copy/a, owner: daemon, group: daemon }
    - name: "copy: a new content keeps the owner"
      copy: { content: "y", dest: /srv/oracle/copy/a }
    - name: "copy: no force"
      copy: { content: "z", dest: /srv/oracle/copy/a, force: false }
    - name: "copy: no force for a new file"
      copy: { content: "z", dest: /srv/oracle/copy/new, force: false }
    - name: "copy: a backup"
      copy: { content: "w", dest: /srv/oracle/copy/a, backup: true }
    - name: "copy: a dict"
      copy: { content: { a: 1, b: [x, true, null] }, dest: /srv/oracle/copy/json }
    - name: "copy: an empty content"
      copy: { content: "", dest: /srv/oracle/copy/empty }
    - name: "copy: a validation that passes"
      copy: { content: "ok", dest: /srv/oracle/copy/valid, validate: "grep -q ok %s" }
    - name: "copy: a validation that fails"
      copy: { content: "no", dest: /srv/oracle/copy/valid, validate: "grep -q ok %s" }
    - name: "copy: a validation without a place"
      copy: { content: "no", dest: /srv/oracle/copy/valid, validate: "true" }
    - name: "copy: below nothing"
      copy: { content: x, dest: /srv/oracle/copy/none/a }
    - name: "copy: a link to write over"
      file: { src: /srv/oracle/copy/a, dest: /srv/oracle/copy/link, state: link }
    - name: "copy: over a link with follow"
      copy: { content: followed, dest: /srv/oracle/copy/link, follow: true }
    - name: "copy: over a link"
      copy: { content: replaced, dest: /srv/oracle/copy/link }
    - name: "copy: a file of the controller"
      copy: { src: one.txt, dest: /srv/oracle/copy/one }
    - name: "copy: it again"
      copy: { src: one.txt, dest: /srv/oracle/copy/one }
    - name: "copy: into a folder"
      copy: { src: one.txt, dest: /srv/oracle/copy/ }
    - name: "copy: into a new folder"
      copy: { src: one.txt, dest: /srv/oracle/copy/deep/new/, mode: "0640" }
    - name: "copy: a folder"
      copy: { src: tree, dest: /srv/oracle/copy/ }
    - name: "copy: the folder again"
      copy: { src: tree, dest: /srv/oracle/copy/ }
    - name: "copy: the content of a folder"
      copy: { src: tree/, dest: /srv/oracle/copy/flat, mode: "0600", directory_mode: "0700" }
    - name: "copy: the content again"
      copy: { src: tree/, dest: /srv/oracle/copy/flat, mode: "0600", directory_mode: "0700" }
    - name: "copy: a file of the host"
      copy: { src: /srv/oracle/copy/one, dest: /srv/oracle/copy/two, remote_src: true }
    - name: "copy: it once more"
      copy: { src: /srv/oracle/copy/one, dest: /srv/oracle/copy/two, remote_src: true }
    - name: "copy: with its mode"
      copy:
        { src: /srv/oracle/copy/a, dest: /srv/oracle/copy/three, remote_src: true, mode: preserve }
    - name: "copy: a folder of the host"
      copy: { src: /srv/oracle/copy/tree, dest: /srv/oracle/copy/moved, remote_src: true }
    - name: "copy: a source that is missing"
      copy: { src: /srv/oracle/copy/none, dest: /srv/oracle/copy/x, remote_src: true }
    - name: "copy: a source with a digest"
      copy: { src: one.txt, dest: /srv/oracle/copy/sum, checksum: abcd }
    - name: "copy: symbols of a mode"
      copy: { content: x, dest: /srv/oracle/copy/sym, mode: "u=rwx,g=rx,o-r" }
    - name: "copy: an owner who is not there"
      copy: { content: x, dest: /srv/oracle/copy/sym, owner: nobody-here }
    - name: "copy: hostile names"
      copy: { content: "$(id) `id`\n", dest: '/srv/oracle/copy/it''s $(id) "x"' }
    - name: "copy: stat of a file"
      stat: { path: /srv/oracle/copy/one }
    - name: "copy: stat of nothing"
      stat: { path: /srv/oracle/copy/nothing }
    - name: "copy: stat of a folder"
      stat: { path: /srv/oracle/copy/tree }
    - name: "copy: stat with md5"
      stat: { path: /srv/oracle/copy/one, checksum_algorithm: md5 }
    - name: "copy: stat with sha256"
      stat: { path: /srv/oracle/copy/one, checksum_algorithm: sha256 }
    - name: "copy: stat without a digest"
      stat: { path: /srv/oracle/copy/one, get_checksum: false }
    - name: "copy: a link to look at"
      file: { src: one, dest: /srv/oracle/copy/way, state: link }
    - name: "copy: stat of a link"
      stat: { path: /srv/oracle/copy/way }
    - name: "copy: stat through a link"
      stat: { path: /srv/oracle/copy/way, follow: true }
    - name: "copy: stat of a device"
      stat: { path: /dev/null }
    - name: "copy: slurp"
      slurp: { src: /srv/oracle/copy/one }
    - name: "copy: slurp of nothing"
      slurp: { src: /srv/oracle/copy/nothing }
    - name: "copy: slurp of a folder"
      slurp: { src: /srv/oracle/copy/tree }
    - name: "copy: end state"
      shell: "find /srv/oracle/copy -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/copy -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
