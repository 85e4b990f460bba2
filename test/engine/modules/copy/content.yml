# A content given in the task.
- name: writes a file that is not there
  params: { content: "hello\n", dest: /srv/a }
  expect:
    status: changed
    changes: [write /srv/a]
    result:
      {
        dest: /srv/a,
        checksum: f572d396fae9206628714fb2ce00f72e94f2258f,
        mode: "0644",
        owner: root,
        state: file,
        size: 6,
      }
    diffs: [{ before: "", after: "hello\n" }]
    after: { files: { /srv/a: { content: "hello\n", mode: "0644", owner: root } } }
- name: leaves a file that has the content
  params: { content: "hello\n", dest: /srv/a }
  state: { files: { /srv/a: { content: "hello\n" } } }
  expect: { status: ok, changes: [], result: { path: /srv/a, dest: /srv/a, size: 6 } }
- name: writes a file that has another content and keeps its mode and owner
  params: { content: new, dest: /srv/a }
  state:
    {
      files: { /srv/a: { content: old, mode: "0600", owner: ada, group: ada } },
      users: { ada: {} },
      groups: { ada: {} },
    }
  expect:
    status: changed
    diffs: [{ before: old, after: new }]
    script: [chmod 00600, "chown -h 1000:1000"]
    after: { files: { /srv/a: { content: new, mode: "0600", owner: ada, group: ada } } }
- name: sets a mode on a file that has the content
  params: { content: same, dest: /srv/a, mode: "0600" }
  state: { files: { /srv/a: { content: same } } }
  expect:
    status: changed
    changes: [set attributes of /srv/a]
    diffs: [{ before: "mode: 0644\n", after: "mode: 0600\n" }]
    after: { files: { /srv/a: { content: same, mode: "0600" } } }
- name: sets an owner on a file that has the content
  params: { content: same, dest: /srv/a, owner: ada }
  state: { files: { /srv/a: { content: same } }, users: { ada: {} } }
  expect:
    {
      status: changed,
      script: [chown 1000],
      after: { files: { /srv/a: { owner: ada, group: root } } },
    }
- name: takes the number of an owner
  params: { content: same, dest: /srv/a, owner: 1000 }
  state: { files: { /srv/a: { content: same } } }
  expect: { status: changed, script: [chown 1000] }
- name: fails for an owner that does not exist
  params: { content: same, dest: /srv/a, owner: nobody-here }
  expect: { status: failed, message: "chown failed: failed to look up user nobody-here" }
- name: fails for a group that does not exist
  params: { content: same, dest: /srv/a, group: none-here }
  expect: { status: failed, message: "chgrp failed: failed to look up group none-here" }
- name: knows an owner that the same run makes, and not its number
  params: { content: x, dest: /srv/a, owner: ada, group: ada }
  given: [{ user: { name: ada } }]
  expect:
    {
      status: changed,
      result: { owner: ada, uid: "<unknown" },
      script: ["chown -h ada:ada"],
      after: { files: { /srv/a: { owner: ada } } },
    }
- name: fails where the folder is missing
  params: { content: x, dest: /srv/none/a }
  expect: { status: failed, message: /Destination directory \/srv\/none does not exist/ }
- name: sees a folder that the same run makes
  params: { content: x, dest: /srv/new/a }
  given: [{ file: { path: /srv/new, state: directory } }]
  expect: { status: changed, after: { files: { /srv/new/a: { content: x } } } }
- name: knows that an unknown content is written where nothing stands
  params: { content: "<unknown>", dest: /srv/a }
  expect:
    {
      status: changed,
      diffs: [{ before: "", after: "<unknown" }],
      again: unknown,
      after: { files: { /srv/a: { content: "<unknown", mode: "0644" } } },
    }
- name: cannot tell whether an unknown content differs
  params: { content: "<unknown>", dest: /srv/a }
  state: { files: { /srv/a: { content: x } } }
  expect: { status: unknown, message: a command was not run }
- name: with force off leaves a file that is there
  params: { content: new, dest: /srv/a, force: false }
  state: { files: { /srv/a: { content: old } } }
  expect: { status: ok, after: { files: { /srv/a: { content: old } } } }
- name: with force off makes a file that is not there
  params: { content: new, dest: /srv/a, force: false }
  expect: { status: changed, after: { files: { /srv/a: { content: new } } } }
- name: takes the old word for force
  params: { content: new, dest: /srv/a, thirsty: false }
  state: { files: { /srv/a: { content: old } } }
  expect: { status: ok }
- name: keeps the old file for backup and tells its name
  params: { content: new, dest: /srv/a, backup: true }
  state: { files: { /srv/a: { content: old } } }
  answers: [{ stdout: /srv/a.7.2026-01-01@00:00:00~ }]
  expect:
    { status: changed, script: [cp -p], result: { backup_file: "/srv/a.7.2026-01-01@00:00:00~" } }
- name: makes no backup where nothing was
  params: { content: new, dest: /srv/a, backup: true }
  expect: { status: changed, without: [cp -p], lacks: [backup_file] }
- name: has the new file validated before it is moved into place
  params: { content: new, dest: /srv/a, validate: "visudo -c -f %s" }
  expect: { status: changed, script: [visudo -c -f, '"$t"'] }
- name: refuses to validate without a place for the file
  params: { content: new, dest: /srv/a, validate: visudo -c }
  expect: { status: failed, message: "validate must contain %s: visudo -c" }
- name: replaces a link, as follow is off
  params: { content: new, dest: /srv/link }
  state: { files: { /srv/link: { target: real }, /srv/real: { content: old } } }
  expect:
    {
      status: changed,
      after: { files: { /srv/link: { type: file, content: new }, /srv/real: { content: old } } },
    }
- name: with follow writes the target of a link
  params: { content: new, dest: /srv/link, follow: true }
  state: { files: { /srv/link: { target: real }, /srv/real: { content: old } } }
  expect:
    {
      status: changed,
      after: { files: { /srv/link: { type: link }, /srv/real: { content: new } } },
    }
- name: writes a dict as JSON with Python's separators
  params: { content: { a: 1, b: [x, true, null] }, dest: /srv/a }
  expect:
    {
      status: changed,
      after: { files: { /srv/a: { content: '{"a": 1, "b": ["x", true, null]}' } } },
    }
- name: writes a number as Python spells it
  params: { content: 1.5, dest: /srv/a }
  expect: { status: changed, after: { files: { /srv/a: { content: "1.5" } } } }
- name: writes an empty file
  params: { content: "", dest: /srv/a }
  expect: { status: changed, after: { files: { /srv/a: { content: "" } } } }
- name: refuses a folder as the destination of a content
  params: { content: x, dest: /srv/ }
  expect: { status: failed, message: "content needs a file as dest, not the folder /srv/" }
- name: refuses a content together with a source
  params: { content: x, src: a, dest: /srv/a }
  expect: { status: failed, message: src and content are mutually exclusive }
- name: refuses to go without content and source
  params: { dest: /srv/a }
  expect: { status: failed, message: src (or content) is required }
- name: takes symbols of a mode from what is there
  params: { content: x, dest: /srv/a, mode: "u+x,g=u,o=" }
  state: { files: { /srv/a: { content: x, mode: "0640" } } }
  expect: { status: changed, after: { files: { /srv/a: { mode: "0770" } } } }
- name: takes symbols of a mode from what a new file gets
  params: { content: x, dest: /srv/a, mode: "g+w,o-r" }
  expect: { status: changed, after: { files: { /srv/a: { mode: "0660" } } } }
- name: takes a mode that YAML read as an octal number
  params: { content: x, dest: /srv/a, mode: 0640 }
  expect: { status: changed, after: { files: { /srv/a: { mode: "0640" } } } }
- name: refuses a mode that is no mode
  params: { content: x, dest: /srv/a, mode: rw }
  expect: { status: refused, message: mode of copy cannot be "rw" }
- name: quotes a name with blanks and quotes
  params: { content: x, dest: "/srv/it's a $(file)" }
  expect: { status: changed, script: ["mv -f -- \"$t\" '/srv/it'\\''s a $(file)'"] }
- name: writes bytes that are no text in base64
  params: { content: "a\0b", dest: /srv/a }
  expect: { status: changed, script: [base64 -d] }
- name: follows a link in the path of the folder
  params: { content: new, dest: /srv/way/a }
  state: { files: { /srv/way: { target: real }, /srv/real/a: { content: old } } }
  given: [{ file: { path: /srv/other, state: directory } }]
  expect: { status: changed, after: { files: { /srv/real/a: { content: new } } } }
