- name: packed
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "packed: make the folder"
      file: { path: /srv/oracle/packed, state: directory, mode: "0755" }
    - name: "packed: a folder"
      file: { path: /srv/oracle/packed/in/sub, state: directory }
    - name: "packed: a target"
      file: { path: /srv/oracle/packed/d, state: directory }
    - name: "packed: a member"
      copy: { content: "m\n", dest: /srv/oracle/packed/in/m }
    - name: "packed: another"
      copy: { content: "n\n", dest: /srv/oracle/packed/in/sub/n, mode: "0600" }
    - name: "packed: a link"
      file: { src: m, dest: /srv/oracle/packed/in/l, state: link }
    - name: "packed: archives"
      shell: cd /srv/oracle/packed/in && tar czf /srv/oracle/packed/a.tgz . && tar cf /srv/oracle/packed/b.tar m sub
    - name: "packed: unpack"
      unarchive: { src: /srv/oracle/packed/a.tgz, dest: /srv/oracle/packed/d, remote_src: true, list_files: true }
    - name: "packed: it again"
      unarchive: { src: /srv/oracle/packed/a.tgz, dest: /srv/oracle/packed/d, remote_src: true }
    - name: "packed: plain"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed, remote_src: true }
    - name: "packed: changed"
      copy: { content: other, dest: /srv/oracle/packed/d/m }
    - name: "packed: mend it"
      unarchive: { src: /srv/oracle/packed/a.tgz, dest: /srv/oracle/packed/d, remote_src: true }
    - name: "packed: all but one"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/d, remote_src: true, exclude: [sub] }
    - name: "packed: creates"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/d, remote_src: true, creates: /srv/oracle/packed/d/m }
    - name: "packed: creates of what is not there"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/d, remote_src: true, creates: /srv/oracle/packed/none, owner: daemon, group: daemon }
    - name: "packed: the owner again"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/d, remote_src: true, owner: daemon, group: daemon }
    - name: "packed: a mode"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/d, remote_src: true, mode: "0700" }
    - name: "packed: a folder for stripped names"
      file: { path: /srv/oracle/packed/s, state: directory, mode: "0700" }
    - name: "packed: stripped"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/s, remote_src: true, list_files: true, mode: "0750", extra_opts: [--strip-components=1] }
    - name: "packed: stripped again"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/s, remote_src: true, list_files: true, mode: "0750", extra_opts: [--strip-components=1] }
    - name: "packed: other names"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/s, remote_src: true, list_files: true, extra_opts: ["--transform=s/m/w/"] }
    - name: "packed: other names again"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/s, remote_src: true, list_files: true, extra_opts: ["--transform=s/m/w/"] }
    - name: "packed: no archive"
      unarchive: { src: /srv/oracle/packed/in/m, dest: /srv/oracle/packed/d, remote_src: true }
    - name: "packed: nothing"
      unarchive: { src: /srv/oracle/packed/none, dest: /srv/oracle/packed/d, remote_src: true }
    - name: "packed: no target"
      unarchive: { src: /srv/oracle/packed/b.tar, dest: /srv/oracle/packed/none, remote_src: true }
    - name: "packed: end state"
      shell: cd /srv/oracle/packed && find d sub -printf '%p %y %m %u\n' | sort
