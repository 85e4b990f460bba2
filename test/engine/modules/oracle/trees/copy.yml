- name: a tree with empty and private folders
  given: &tree |
    mkdir -p src/empty src/private; echo a >src/a; echo b >src/private/b
    chmod 700 src/private; chmod 750 src src/a
  task: {copy: {src: "@/src/", dest: "@/out"}}
  fields: [dest, src]
- name: a tree with an owner and modes, below new folders
  given: *tree
  task:
    copy: {src: "@/src", dest: "@/new/out", owner: daemon, mode: "0640", directory_mode: "0710"}
- name: a tree with mode preserve
  given: *tree
  task: {copy: {src: "@/src", dest: "@/out", mode: preserve}}
- name: a tree over one that exists
  given: &over |
    mkdir -p src/empty src/full out/empty out/full out/other
    echo a >src/a; echo b >src/full/b; echo c >src/c; chmod 750 src/a src/c src/empty src/full
    echo a >out/a; echo old >out/c; echo x >out/other/x; chmod 604 out/a out/c
  task: {copy: {src: "@/src/", dest: "@/out", owner: daemon, directory_mode: "0710"}}
- name: a tree over one that exists, without force
  given: *over
  task: {copy: {src: "@/src/", dest: "@/out", force: false, mode: "0600"}}
- name: an empty folder
  given: mkdir src
  task: {copy: {src: "@/src", dest: "@/out"}}
- name: the content of an empty folder
  given: mkdir src
  task: {copy: {src: "@/src/", dest: "@/out"}}
- name: a tree of one file
  given: mkdir src; echo a >src/a
  task: {copy: {src: "@/src/", dest: "@/out"}}
  fields: [dest, checksum, mode]
- name: links are followed
  given: &links |
    mkdir -p src/sub far; echo a >src/a; echo f >far/f; chmod 600 far/f; chmod 700 far
    ln -s a src/to-file; ln -s ../far src/to-folder; ln -s sub src/to-sub
  task: {copy: {src: "@/src/", dest: "@/out"}}
- name: links are kept without local_follow
  given: *links
  task: {copy: {src: "@/src/", dest: "@/out", local_follow: false, owner: daemon, mode: "0640"}}
- name: broken and circular links stay links
  given: &loops |
    mkdir -p src/sub; echo a >src/a; ln -s gone src/broken; ln -s self src/self; ln -s .. src/sub/up
  task: {copy: {src: "@/src", dest: "@/out"}}
- name: a link replaces a file
  given: &replaced mkdir src out; echo a >src/a; ln -s a src/l; echo old >out/l
  task: {copy: {src: "@/src/", dest: "@/out", local_follow: false}}
- name: a folder of dest is a link
  ours: {why: Ansible reports no change although it makes one, status: changed}
  given: &linked mkdir -p src/sub out far; echo a >src/sub/a; ln -s ../far out/sub
  task: {copy: {src: "@/src/", dest: "@/out"}}
- name: a file is where a folder belongs
  given: &blocked mkdir -p src/sub out; echo x >out/sub
  task: {copy: {src: "@/src/", dest: "@/out"}}
- name: a tree of the host
  given: *tree
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true}}
  fields: [dest, mode, state]
- name: a tree of the host with a mode
  given: *tree
  task: {copy: {src: "@/src/", dest: "@/out/", remote_src: true, mode: "0705"}}
- name: a tree of the host into a new folder with a slash
  given: *tree
  task: {copy: {src: "@/src/", dest: "@/new/out/", remote_src: true}}
- name: a tree of the host into a folder that exists
  given: mkdir -p src/private out; echo b >src/private/b; chmod 700 src src/private; chown -R daemon src
  task: {copy: {src: "@/src", dest: "@/out", remote_src: true}}
- name: a tree of the host over one that exists
  given: *over
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true}}
- name: a tree of the host over one that exists, with an owner
  given: *over
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true, owner: daemon}}
- name: a tree of the host over one that exists, with mode preserve
  given: *over
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true, mode: preserve}}
- name: a tree of the host over one that exists, without force
  given: *over
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true, force: false}}
- name: links of the host by default
  given: *links
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true}}
- name: links of the host by default, into a folder that exists
  ours: {why: Ansible leaves the link out, changes: [+ out/a file 644 a, + out/l -> a]}
  given: mkdir src out; echo a >src/a; ln -s a src/l
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true}}
- name: links of the host with local_follow
  given: *links
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true, local_follow: true}}
- name: links of the host without local_follow
  given: *links
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true, local_follow: false, owner: daemon}}
- name: broken and circular links of the host
  given: *loops
  task: {copy: {src: "@/src", dest: "@/out", remote_src: true}}
- name: a pipe in a tree of the host
  ours: {why: nothing is copied of a tree that is refused, changes: []}
  given: mkdir src; mkfifo src/pipe
  task: {copy: {src: "@/src/", dest: "@/out", remote_src: true}}
- name: a file of the host into new folders
  given: &file echo a >a; chmod 750 a
  task: {copy: {src: "@/a", dest: "@/new/sub/", remote_src: true, owner: daemon, directory_mode: "0710"}}
  fields: [dest]
- name: a file into new folders with an owner
  given: *file
  task: {copy: {src: "@/a", dest: "@/new/sub/", owner: daemon, mode: "0600"}}
- name: a file of the host over another
  given: echo a >a; chmod 750 a; echo b >b; chmod 604 b
  task: {copy: {src: "@/a", dest: "@/b", remote_src: true}}
- name: a device of the host is refused
  task: {copy: {src: /dev/null, dest: "@/out", remote_src: true}}
- name: a file of the host with a wrong checksum
  given: *file
  task: {copy: {src: "@/a", dest: "@/out", remote_src: true, checksum: abc}}
- name: an empty src is refused
  task: {copy: {src: "", dest: "@/out"}}
- name: without force the attributes of a file stay
  given: *file
  task: {copy: {content: b, dest: "@/a", force: false, mode: "0600"}}
- name: without force the attributes of a file stay, from the host
  given: echo a >a; echo b >b
  task: {copy: {src: "@/b", remote_src: true, dest: "@/a", force: false, mode: "0600"}}
- name: a link with the same content is replaced
  given: &link printf a >a; chmod 640 a; ln -s a l
  task: {copy: {content: a, dest: "@/l", mode: "0600"}}
- name: a link with the same content is replaced, from the host
  given: *link
  task: {copy: {src: "@/a", remote_src: true, dest: "@/l"}}
- name: a link with another content is replaced
  given: *link
  task: {copy: {content: b, dest: "@/l"}}
- name: a link is followed
  given: *link
  task: {copy: {content: b, dest: "@/l", follow: true, backup: true}}
- name: a broken link is followed
  given: ln -s gone l
  task: {copy: {content: b, dest: "@/l", follow: true}}
- name: a broken link without force
  given: ln -s gone l
  task: {copy: {content: b, dest: "@/l", force: false}}
- name: a symbolic mode on a new file
  task: {copy: {content: b, dest: "@/a", mode: "u+x,g=u,o-r"}}
- name: a set-id mode with another group
  given: printf a >a; chmod 6755 a
  task: {copy: {content: a, dest: "@/a", group: daemon, mode: "6755"}}
- name: a content with mode preserve
  task: {copy: {content: a, dest: "@/a", mode: preserve}}
- name: a group in a set-group-id folder
  given: mkdir d; chgrp daemon d; chmod 2775 d
  task: {copy: {content: a, dest: "@/d/a", group: root}}
- name: an owner in a set-group-id folder
  given: mkdir d; chgrp daemon d; chmod 2775 d
  task: {copy: {content: a, dest: "@/d/a", owner: bin}}
- name: a tree in a set-group-id folder
  ours: {why: Ansible reports no change although it makes one, status: changed}
  given: mkdir -p d src/sub; echo a >src/sub/a; chgrp daemon d; chmod 2775 d
  task: {copy: {src: "@/src", dest: "@/d"}}
- name: another user replaces a file that all may write
  ours:
    why: Ansible leaves the mode of its temporary file
    changes: ["- a file 666 a", + a file 666 1:1 b]
  given: chmod 777 .; echo a >a; chmod 666 a
  task: {copy: {content: b, dest: "@/a"}, become_user: daemon}
- name: a file of the host over another user's
  given: echo a >a; echo b >b; chown daemon:daemon b
  task: {copy: {src: "@/a", dest: "@/b", remote_src: true}}
- name: a file of the host that is up to date keeps its mode
  given: echo a >a; cp a b; chmod 600 b
  task: {copy: {src: "@/a", dest: "@/b", remote_src: true}}
- name: a tree of the host by its name, with an owner and a mode
  given: mkdir -p src/closed out; echo a >src/closed/a; chmod 555 src/closed
  task: {copy: {src: "@/src", dest: "@/out", remote_src: true, owner: daemon, mode: "0710"}}
- name: a file that is replaced in a set-group-id folder keeps its group
  given: mkdir d; echo a >d/a; chgrp daemon d; chmod 2775 d
  task: {copy: {content: b, dest: "@/d/a"}}
- name: a file below a broken link
  given: echo a >a; ln -s gone l
  task: {copy: {src: "@/a", dest: "@/l/"}}
- name: a tree of the host into a file with a slash, without force
  given: mkdir src; echo a >src/a; echo b >out
  task: {copy: {src: "@/src/", dest: "@/out/", remote_src: true, force: false}}
