- name: file
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "file: make the folder"
      file: { path: /srv/oracle/file, state: directory, mode: "0755" }
    - name: "file: a folder with parents"
      file: { path: /srv/oracle/file/a/b/c, state: directory, mode: "0750" }
    - name: "file: the same folder again"
      file: { path: /srv/oracle/file/a/b/c, state: directory, mode: "0750" }
    - name: "file: another mode by symbols"
      file: { path: /srv/oracle/file/a/b, state: directory, mode: "u=rwx,g=rx,o=" }
    - name: "file: symbols that change nothing"
      file: { path: /srv/oracle/file/a/b, mode: "o-w" }
    - name: "file: copy of bits by symbols"
      file: { path: /srv/oracle/file/a/b, mode: "g=u" }
    - name: "file: execution for all by X"
      file: { path: /srv/oracle/file/a/b, mode: "a+X" }
    - name: "file: sticky folder"
      file: { path: /srv/oracle/file/a, state: directory, mode: "1777" }
    - name: "file: set-id folder"
      file: { path: /srv/oracle/file/a, state: directory, mode: "g+s" }
    - name: "file: touch a new file"
      file: { path: /srv/oracle/file/t, state: touch, mode: "0640" }
    - name: "file: touch it again"
      file: { path: /srv/oracle/file/t, state: touch }
    - name: "file: touch with times preserved"
      file:
        {
          path: /srv/oracle/file/t,
          state: touch,
          access_time: preserve,
          modification_time: preserve,
        }
    - name: "file: touch with a time"
      file:
        {
          path: /srv/oracle/file/t,
          state: touch,
          access_time: preserve,
          modification_time: "202001020304.05",
        }
    - name: "file: touch with the same time"
      file:
        {
          path: /srv/oracle/file/t,
          state: touch,
          access_time: preserve,
          modification_time: "202001020304.05",
        }
    - name: "file: touch below nothing"
      file: { path: /srv/oracle/file/none/t, state: touch }
    - name: "file: look at a file"
      file: { path: /srv/oracle/file/t }
    - name: "file: look at nothing"
      file: { path: /srv/oracle/file/nothing, state: file }
    - name: "file: a folder is no file"
      file: { path: /srv/oracle/file/a, state: file }
    - name: "file: a file is no folder"
      file: { path: /srv/oracle/file/t, state: directory }
    - name: "file: a link"
      file: { src: /srv/oracle/file/t, dest: /srv/oracle/file/l, state: link }
    - name: "file: the link again"
      file: { src: /srv/oracle/file/t, dest: /srv/oracle/file/l, state: link }
    - name: "file: the link elsewhere"
      file: { src: /srv/oracle/file/a, dest: /srv/oracle/file/l, state: link }
    - name: "file: a relative link"
      file: { src: t, dest: /srv/oracle/file/rel, state: link }
    - name: "file: a link to nothing"
      file: { src: /srv/oracle/file/nothing, dest: /srv/oracle/file/dead, state: link }
    - name: "file: a link to nothing by force"
      file:
        {
          src: /srv/oracle/file/nothing,
          dest: /srv/oracle/file/dead,
          state: link,
          force: true,
          follow: false,
        }
    - name: "file: a link over a file"
      file: { src: /srv/oracle/file/a, dest: /srv/oracle/file/t, state: link }
    - name: "file: a link without a source"
      file: { dest: /srv/oracle/file/newlink, state: link }
    - name: "file: a mode through a link"
      file: { path: /srv/oracle/file/rel, mode: "0600" }
    - name: "file: an owner through a link"
      file: { path: /srv/oracle/file/rel, owner: daemon }
    - name: "file: an owner of the link itself"
      file: { path: /srv/oracle/file/rel, owner: daemon, follow: false, state: link }
    - name: "file: a folder through a link"
      file: { path: /srv/oracle/file/l, state: directory, mode: "0755" }
    - name: "file: a hard link"
      file: { src: /srv/oracle/file/t, dest: /srv/oracle/file/h, state: hard }
    - name: "file: the hard link again"
      file: { src: /srv/oracle/file/t, dest: /srv/oracle/file/h, state: hard }
    - name: "file: a hard link to nothing"
      file: { src: /srv/oracle/file/nothing, dest: /srv/oracle/file/h2, state: hard }
    - name: "file: an owner by number"
      file: { path: /srv/oracle/file/t, owner: 0, group: 1 }
    - name: "file: an owner who is not there"
      file: { path: /srv/oracle/file/t, owner: nobody-here }
    - name: "file: a folder to fill"
      file: { path: /srv/oracle/file/r/x/y, state: directory }
    - name: "file: all below a folder"
      file:
        { path: /srv/oracle/file/r, state: directory, recurse: true, mode: "0700", owner: daemon }
    - name: "file: all below it again"
      file:
        { path: /srv/oracle/file/r, state: directory, recurse: true, mode: "0700", owner: daemon }
    - name: "file: recurse for a file"
      file: { path: /srv/oracle/file/t, recurse: true }
    - name: "file: a link over a folder that is not empty"
      file: { src: /srv/oracle/file/t, dest: /srv/oracle/file/r, state: link, force: true }
    - name: "file: a source without a link"
      file: { path: /srv/oracle/file/t, src: /srv/oracle/file/a }
    - name: "file: remove a link"
      file: { path: /srv/oracle/file/l, state: absent }
    - name: "file: remove a dead link"
      file: { path: /srv/oracle/file/dead, state: absent }
    - name: "file: remove a tree"
      file: { path: /srv/oracle/file/r, state: absent }
    - name: "file: remove nothing"
      file: { path: /srv/oracle/file/r, state: absent }
    - name: "file: end state"
      shell: "find /srv/oracle/file -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/file -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
