- name: recurse follows links
  given: &links |
    mkdir -p app/sub data; touch secret data/db app/sub/own
    ln -s ../secret ../data gone app/
  task: {file: {path: "@/app", mode: go-rwx, recurse: true}}
- name: recurse with an owner follows links
  given: *links
  task: {file: {path: "@/app", owner: daemon, recurse: true}}
- name: recurse without follow
  given: *links
  task: {file: {path: "@/app", owner: daemon, mode: "0700", recurse: true, follow: false}}
- name: recurse through a link that leads back
  ours: {why: Ansible follows the link until the path is too long, status: changed}
  given: mkdir -p app/sub; touch app/a; ln -s .. app/sub/up
  task: {file: {path: "@/app", mode: "u=rwX,go=", recurse: true}}
- name: recurse on a link to a folder
  given: mkdir app; touch app/a; ln -s app l
  task: {file: {path: "@/l", state: directory, owner: daemon, recurse: true}}
- name: recurse on a link to a folder, without a state
  given: mkdir app; touch app/a; ln -s app l
  task: {file: {path: "@/l", mode: "0700", recurse: true}}
- name: recurse with a time
  given: mkdir -p app/sub; touch app/sub/a
  task: {file: {path: "@/app", recurse: true, modification_time: "200106150000.00"}}
- name: recurse with an owner keeps a set-id mode
  given: mkdir app; touch app/a; chmod 2755 app app/a
  task: {file: {path: "@/app", recurse: true, group: daemon, mode: "2755"}}
- name: an owner clears the set-id bits
  given: touch a; chmod 6755 a
  task: {file: {path: "@/a", owner: daemon}}
  fields: [mode]
- name: an owner with a symbolic mode clears the set-id bits
  given: touch a; chmod 6755 a
  task: {file: {path: "@/a", owner: daemon, mode: o-x}}
- name: symbols replace the special bits of a folder
  given: mkdir d; chmod 7777 d
  task: {file: {path: "@/d", mode: "u=rwx,g=rx,o="}}
- name: symbols without a class respect the umask
  given: touch a; chmod 444 a
  task: {file: {path: "@/a", mode: "+wx"}}
- name: an assignment without a class
  given: touch a; chmod 777 a
  task: {file: {path: "@/a", mode: "=rw"}}
- name: the sticky bit belongs to the others
  given: mkdir d
  task: {file: {path: "@/d", mode: "u+t"}}
- name: X after the execute bits are removed
  given: touch a; chmod 755 a
  task: {file: {path: "@/a", mode: "a-x,u+X"}}
- name: X after an execute bit is set
  given: touch a
  task: {file: {path: "@/a", mode: "u+x,g+X"}}
- name: a class is copied after it has changed
  given: touch a
  task: {file: {path: "@/a", mode: "u+x,g=u"}}
- name: new folders in a set-group-id folder
  given: &shared mkdir d; chgrp daemon d; chmod 2775 d
  task: {file: {path: "@/d/a/b", state: directory}}
  fields: [mode, group]
- name: a new folder with an owner in a set-group-id folder
  given: *shared
  task: {file: {path: "@/d/a", state: directory, owner: bin}}
- name: a new folder with a group in a set-group-id folder
  given: *shared
  task: {file: {path: "@/d/a", state: directory, group: root, mode: "0755"}}
- name: a new file in a set-group-id folder
  again: changed
  given: *shared
  task: {file: {path: "@/d/a", state: touch, owner: bin}}
- name: a new link with a group in a set-group-id folder
  given: *shared
  task: {file: {path: "@/d/l", src: ., state: link, group: root, follow: false}}
- name: a folder behind a broken link
  given: ln -s gone l
  task: {file: {path: "@/l", state: directory}}
- name: a folder where a link to one is, without follow
  given: mkdir d; ln -s d l
  task: {file: {path: "@/l", state: directory, follow: false}}
- name: a link with a trailing slash is removed
  ours: {why: Ansible empties the target and fails, status: changed, changes: ["- l -> d"]}
  given: mkdir d; touch d/a; ln -s d l
  task: {file: {path: "@/l/", state: absent}}
- name: the mode of a pipe
  given: mkfifo p
  task: {file: {path: "@/p", mode: "0600"}}
- name: a file where a link is, without follow
  given: &link touch a; ln -s a l
  task: {file: {path: "@/l", state: file, follow: false, mode: "0600"}}
- name: a new link with an owner
  given: touch a
  task: {file: {path: "@/l", src: a, state: link, owner: daemon}}
- name: a new link with an owner and a time, without follow
  ours: {why: without follow the target is left alone, changes: [+ l -> a 1:0 year=2001]}
  given: touch a
  task:
    file:
      {path: "@/l", src: a, state: link, owner: daemon, follow: false, modification_time: "200106150000.00"}
- name: a new link to a link with a mode
  given: *link
  task: {file: {path: "@/m", src: l, state: link, mode: "0600"}}
- name: a broken link with an owner
  task: {file: {path: "@/l", src: gone, state: link, force: true, owner: daemon}}
- name: a link replaces an empty folder
  given: mkdir d; touch a
  task: {file: {path: "@/d", src: a, state: link, force: true, mode: "0600"}}
- name: a link into a folder
  given: mkdir d; touch a
  task: {file: {path: "@/d", src: "@/a", state: link}}
- name: a link in a missing folder
  given: touch a
  task: {file: {path: "@/d/l", src: "@/a", state: link}}
- name: a link below a linked folder is relative to the real one
  given: mkdir -p x/y; touch x/a; ln -s x/y d
  task: {file: {path: "@/d/l", src: ../a, state: link, mode: "0600"}}
- name: a link without src on a link
  given: *link
  task: {file: {path: "@/l", state: link, mode: "0600"}}
- name: the mode of a broken link
  given: ln -s gone l
  task: {file: {path: "@/l", mode: "0600"}}
- name: a new hard link with attributes
  given: echo a >a
  task: {file: {path: "@/h", src: "@/a", state: hard, mode: "0600", owner: daemon}}
- name: a hard link that exists, with a mode
  given: echo a >a; ln a h
  task: {file: {path: "@/h", src: "@/a", state: hard, mode: "0600"}}
- name: a hard link to what a link leads to
  given: touch a; ln -s "$PWD/a" l
  task: {file: {path: "@/h", src: "@/l", state: hard}}
- name: a hard link to a link, without follow
  given: *link
  task: {file: {path: "@/h", src: "@/l", state: hard, follow: false}}
- name: a hard link into a folder
  given: echo a >a; mkdir d
  task: {file: {path: "@/d", src: "@/a", state: hard}}
- name: a hard link where a link is
  given: *link
  task: {file: {path: "@/l", src: "@/a", state: hard}}
- name: a hard link where another is
  given: echo a >a; echo b >b; ln b h
  task: {file: {path: "@/h", src: "@/a", state: hard}}
- name: a hard link with force
  given: echo a >a; echo b >h
  task: {file: {path: "@/h", src: "@/a", state: hard, force: true}}
- name: a link where a hard link is
  given: echo a >a; ln a h
  task: {file: {path: "@/h", src: "@/a", state: link}}
- name: touch through a broken link
  ours: {why: the target is created as by touch(1), status: changed, changes: [+ gone file 644]}
  again: changed
  given: ln -s gone l
  task: {file: {path: "@/l", state: touch}}
- name: touch a link without follow
  ours: {why: without follow the target is left alone, changes: ["- l -> a", + l -> a year=2001]}
  given: *link
  task:
    file: {path: "@/l", state: touch, follow: false, modification_time: "200106150000.00", access_time: preserve}
- name: a time that does not exist
  given: touch a
  task: {file: {path: "@/a", modification_time: "200113450000.00"}}
- name: a time in another format
  given: touch a
  task: {file: {path: "@/a", modification_time: "15 Jun 01", modification_time_format: "%d %b %y"}}
- name: another user touches a file that all may write
  again: changed
  given: touch -d 2001-06-15 a; chmod 666 a
  task: {file: {path: "@/a", state: touch}, become_user: daemon}
- name: a new folder with a time
  task: {file: {path: "@/a", state: directory, modification_time: "200106150000.00"}}
- name: a hard link in a missing folder
  given: touch a
  task: {file: {path: "@/d/h", src: "@/a", state: hard}}
