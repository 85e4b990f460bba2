- name: fetch to a folder without a slash
  given: echo a >a; mkdir saved
  task: {fetch: {src: "@/a", dest: "@/saved", flat: true}}
- name: fetch to a folder of the file's name
  given: echo a >a; mkdir -p saved/a
  task: {fetch: {src: "@/a", dest: "@/saved/", flat: true}}
- name: fetch below a file
  given: echo a >a
  task: {fetch: {src: "@/a", dest: "@/a/b/", flat: true}}
- name: fetch over a private file
  given: echo a >a; echo b >b; chmod 600 b
  task: {fetch: {src: "@/a", dest: "@/b", flat: true}}
- name: fetch a private file
  given: echo a >a; chmod 600 a
  task: {fetch: {src: "@/a", dest: "@/b", flat: true}}
- name: fetch a file that may not be read, without fail_on_missing
  given: echo a >a; chmod 600 a
  task: {fetch: {src: "@/a", dest: "@/b", flat: true, fail_on_missing: false}, become_user: daemon}
- name: stat has fractions of a second
  given: &timed touch -d @1000000000.25 a
  task: {stat: {path: "@/a"}}
  fields: [stat.mtime]
- name: stat has fractions of a second, through the shell
  given: *timed
  task: {stat: {path: "@/a"}, become_user: daemon}
  fields: [stat.mtime]
- name: stat of a chain of links
  given: mkdir -p x/y; touch x/a; ln -s x/y d; ln -s ../a x/y/l; ln -s d/l m
  task: {stat: {path: "@/m"}}
  fields: [stat.lnk_source, stat.lnk_target]
- name: stat of a file whose owner has no name
  given: touch a; chown 54321:54321 a
  task: {stat: {path: "@/a"}}
  fields: [stat.pw_name, stat.gr_name]
- name: file names an owner without a name by number
  given: touch a; chown 54321:54321 a
  task: {file: {path: "@/a"}}
  fields: [owner, group]
- name: stat of a pipe
  given: mkfifo p
  task: {stat: {path: "@/p"}}
  fields: [stat.isfifo, stat.checksum]
- name: find has fractions of a second
  given: *timed
  task: {find: {paths: "@"}}
  fields: [files.mtime]
- name: find lists folders that may not be read
  given: mkdir -p open closed; touch open/a closed/b; chmod 700 closed
  task: {find: {paths: "@", recurse: true}, become_user: daemon}
  fields: [files.path, skipped_paths, msg]
- name: find with a file that may not be read
  given: echo x >a; chmod 600 a
  task: {find: {paths: "@", contains: x}, become_user: daemon}
  fields: [files.path, skipped_paths, msg]
- name: find with follow still sees links
  given: &links mkdir d far; touch d/a far/b; ln -s a d/l; ln -s ../far d/m
  task: {find: {paths: "@/d", recurse: true, follow: true, file_type: link}}
  fields: [files.path]
- name: find with follow enters linked folders
  given: *links
  task: {find: {paths: "@/d", recurse: true, follow: true}}
  fields: [files.path]
- name: find in a link to a folder
  given: *links
  task: {find: {paths: "@/d/m"}}
  fields: [files.path]
- name: find in a hidden folder
  given: mkdir .git; touch .git/a
  task: {find: {paths: "@", recurse: true}}
  fields: [files.path]
- name: find by a size leaves folders in
  given: mkdir d; touch a
  task: {find: {paths: "@", size: 1m, file_type: any}}
  fields: [files.path]
- name: find in a file of another encoding
  given: printf '\377\376x\n' >a
  task: {find: {paths: "@", contains: ".*x", encoding: utf-8}}
  fields: [files.path, skipped_paths]
- name: assemble into a link with the same content
  given: mkdir d; echo a >d/a; echo a >a; ln -s a l
  task: {assemble: {src: "@/d", dest: "@/l"}}
- name: assemble with an empty fragment and escapes
  given: mkdir d; printf a >d/1; touch d/2; echo c >d/3
  task: {assemble: {src: "@/d", dest: "@/out", delimiter: '\x41\t-'}}
