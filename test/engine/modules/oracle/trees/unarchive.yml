- name: an implied folder gets the attributes
  given: &implied |
    mkdir -p in/top/sub out; echo a >in/top/sub/a; tar -C in -cf a.tar top/sub/a
  task: {unarchive: {src: "@/a.tar", dest: "@/out", remote_src: true, owner: daemon, mode: "0750"}}
- name: an implied folder of a zip file
  given: mkdir -p in/top/sub out; echo a >in/top/sub/a; cd in; zip -q ../a.zip top/sub/a
  task: {unarchive: {src: "@/a.zip", dest: "@/out", remote_src: true, owner: daemon}}
- name: an archive of the current folder
  given: mkdir -p in/sub out; echo a >in/sub/a; ln -s sub/a in/l; tar -C in -cf a.tar .
  task: {unarchive: {src: "@/a.tar", dest: "@/out", owner: daemon, mode: "u=rwX,g=rX,o="}}
- name: an archive of the current folder into a link
  given: mkdir in out; ln -s out l; echo a >in/a; tar -C in -cf a.tar .
  task: {unarchive: {src: "@/a.tar", dest: "@/l", owner: daemon}}
- name: stripped components with an owner
  given: &top mkdir -p in/top/sub out; echo a >in/top/sub/a; tar -C in -cf a.tar top
  task: {unarchive: {src: "@/a.tar", dest: "@/out", owner: daemon, extra_opts: [--strip-components=1]}}
- name: a newer file is kept
  again: changed
  given: mkdir in out; echo a >in/a; touch -d 2001-06-15 in/a; tar -C in -cf a.tar a; echo b >out/a
  task: {unarchive: {src: "@/a.tar", dest: "@/out", keep_newer: true}}
- name: a newer file is kept, from a zip file
  given: mkdir in out; echo a >in/a; touch -d 2001-06-15 in/a; zip -qj a.zip in/a; echo b >out/a
  task: {unarchive: {src: "@/a.zip", dest: "@/out", keep_newer: true, remote_src: true}}
- name: a link in a zip file
  given: mkdir in out; echo a >in/a; ln -s a in/l; cd in; zip -qy ../a.zip a l
  task: {unarchive: {src: "@/a.zip", dest: "@/out", remote_src: true}}
- name: a mode that differs from the zip file's
  given: mkdir in out; echo a >in/a; chmod 755 in/a; zip -qj a.zip in/a; cp -p in/a out; chmod 600 out/a
  task: {unarchive: {src: "@/a.zip", dest: "@/out", remote_src: true}}
- name: an owner that does not exist
  ours: {why: the owner is looked up first, changes: []}
  given: *top
  task: {unarchive: {src: "@/a.tar", dest: "@/out", owner: no-such-user}}
- name: another user unpacks modes that the umask would change
  again: changed # as in Ansible
  given: mkdir in out; chown daemon out; echo a >in/a; chmod 666 in/a; tar -C in -cf a.tar a
  task: {unarchive: {src: "@/a.tar", dest: "@/out", remote_src: true}, become_user: daemon}
- name: the member that creates names gets the owner
  given: *top
  task: {unarchive: {src: "@/a.tar", dest: "@/out", owner: daemon, creates: "@/out/top/sub/a"}}
  again: skipped
- name: a folder whose owner the archive resets gets it back
  given: mkdir in out; chown daemon out; echo a >in/a; tar -C in -cf a.tar .
  task: {unarchive: {src: "@/a.tar", dest: "@/out", owner: daemon}}
  fields: [owner]
- name: a zip file with members from DOS, and a mode
  given: &dos |
    mkdir -p in/sub out; cd in; echo a >'a [1]'; echo b >B.TXT; echo c >sub/c; chmod 777 'a [1]'
    zip -qr ../a.zip -nw 'a [1]' sub; zip -qk ../a.zip B.TXT
  task: {unarchive: {src: "@/a.zip", dest: "@/out", remote_src: true, mode: "u+rwX,g-rwx,o=X"}}
- name: a zip file with members from DOS, and one excluded
  given: *dos
  task: {unarchive: {src: "@/a.zip", dest: "@/out", remote_src: true, exclude: ["sub/*"], list_files: true}}
  fields: [files]
