- name: adds a line at the end
  params: { path: /etc/f, line: new }
  state: { files: { /etc/f: { content: "a\nb\n" } } }
  expect:
    {
      status: changed,
      result: { msg: line added, backup: "" },
      diffs: [{ before: "a\nb\n", after: "a\nb\nnew\n" }],
      after: { files: { /etc/f: { content: "a\nb\nnew\n" } } },
    }
- name: leaves a file that has the line
  params: { path: /etc/f, line: b }
  state: { files: { /etc/f: { content: "a\nb\nc\n" } } }
  expect: { status: ok, result: { msg: "", backup: "" } }
- name: ends the last line before it adds another
  params: { path: /etc/f, line: new }
  state: { files: { /etc/f: { content: "a\nb" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\nb\nnew\n" } } } }
- name: ends a last line that is the line itself
  params: { path: /etc/f, line: b }
  state: { files: { /etc/f: { content: "a\nb" } } }
  expect:
    {
      status: changed,
      result: { msg: line replaced },
      after: { files: { /etc/f: { content: "a\nb\n" } } },
    }
- name: adds to an empty file
  params: { path: /etc/f, line: new }
  state: { files: { /etc/f: { content: "" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "new\n" } } } }
- name: replaces the last line that matches
  params: { path: /etc/f, regexp: "^a", line: A }
  state: { files: { /etc/f: { content: "a1\nb\na2\n" } } }
  expect:
    {
      status: changed,
      result: { msg: line replaced },
      after: { files: { /etc/f: { content: "a1\nb\nA\n" } } },
      again: changed,
    }
- name: replaces the first line that matches with firstmatch
  params: { path: /etc/f, regexp: "^a", line: a9, firstmatch: true }
  state: { files: { /etc/f: { content: "a1\nb\na2\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a9\nb\na2\n" } } } }
- name: replaces a commented setting and finds it the next time
  params: { path: /etc/f, regexp: "^#?Port", line: Port 22 }
  state: { files: { /etc/f: { content: "#Port 21\nUse no\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "Port 22\nUse no\n" } } } }
- name: adds the line when nothing matches
  params: { path: /etc/f, regexp: "^x", line: x=1 }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect:
    {
      status: changed,
      result: { msg: line added },
      after: { files: { /etc/f: { content: "a\nx=1\n" } } },
    }
- name: finds the line itself where the pattern matches nothing
  params: { path: /etc/f, regexp: "^never", line: a }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: ok }
- name: searches a text that is no pattern
  params: { path: /etc/f, search_string: "a.c", line: found }
  state: { files: { /etc/f: { content: "abc\nxa.cx\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "abc\nfound\n" } } } }
- name: refuses a pattern and a text together
  params: { path: /etc/f, search_string: a, regexp: a, line: b }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: failed, message: regexp and search_string exclude each other }
- name: fills groups into the line
  params: { path: /etc/f, regexp: '^(\w+)=(\d+)$', line: '\2=\1', backrefs: true }
  state: { files: { /etc/f: { content: "x\na=1\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "x\n1=a\n" } } } }
- name: fills a named group
  params: { path: /etc/f, regexp: '^(?P<key>\w+)=', line: '\g<key>=new', backrefs: true }
  state: { files: { /etc/f: { content: "a=1\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a=new\n" } } } }
- name: does nothing when groups are wanted and nothing matches
  params: { path: /etc/f, regexp: "^(z)", line: '\1', backrefs: true }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: ok }
- name: needs a pattern for groups
  params: { path: /etc/f, line: a, backrefs: true }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: failed, message: regexp is required with backrefs=true }
- name: inserts after the last line that matches
  params: { path: /etc/f, line: new, insertafter: "^a" }
  state: { files: { /etc/f: { content: "a1\na2\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a1\na2\nnew\nb\n" } } } }
- name: inserts after the first line that matches with firstmatch
  params: { path: /etc/f, line: new, insertafter: "^a", firstmatch: true }
  state: { files: { /etc/f: { content: "a1\na2\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a1\nnew\na2\nb\n" } } } }
- name: inserts before the last line that matches
  params: { path: /etc/f, line: new, insertbefore: "^a" }
  state: { files: { /etc/f: { content: "a1\na2\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a1\nnew\na2\nb\n" } } } }
- name: inserts at the beginning
  params: { path: /etc/f, line: new, insertbefore: BOF }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "new\na\n" } } } }
- name: inserts at the end where nothing matches
  params: { path: /etc/f, line: new, insertafter: "^z" }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\nnew\n" } } } }
- name: inserts after a last line that has no newline
  params: { path: /etc/f, line: new, insertafter: "^a" }
  state: { files: { /etc/f: { content: "a" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\nnew\n" } } } }
- name: prefers a match of the pattern to a place
  params: { path: /etc/f, regexp: "^b", line: B, insertafter: "^a", firstmatch: true }
  state: { files: { /etc/f: { content: "a\nb\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "a\nB\n" } } } }
- name: refuses two places
  params: { path: /etc/f, line: x, insertafter: a, insertbefore: b }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: failed, message: insertafter and insertbefore exclude each other }
- name: fails where the file is missing
  params: { path: /etc/f, line: a }
  expect: { status: failed, message: "Destination /etc/f does not exist !", result: { rc: 257 } }
- name: fails for a folder
  params: { path: /etc, line: a }
  expect: { status: failed, message: Path /etc is a directory ! }
- name: makes the file and its folder with create
  params: { path: /etc/new/f, line: a, create: true, mode: "0600" }
  expect:
    {
      status: changed,
      result: { msg: "line added and ownership, perms or SE linux context changed" },
      after:
        { files: { /etc/new: { type: directory }, /etc/new/f: { content: "a\n", mode: "0600" } } },
    }
- name: tells that only the mode changes
  params: { path: /etc/f, line: a, mode: "0600" }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect:
    {
      status: changed,
      changes: [set attributes of /etc/f],
      result: { msg: "ownership, perms or SE linux context changed" },
    }
- name: keeps mode and owner of the file
  params: { path: /etc/f, line: b }
  state:
    {
      files: { /etc/f: { content: "a\n", mode: "0640", owner: ada, group: ada } },
      users: { ada: {} },
      groups: { ada: {} },
    }
  expect:
    {
      status: changed,
      result: { msg: line added },
      after: { files: { /etc/f: { mode: "0640", owner: ada, group: ada } } },
    }
- name: writes the target of a link
  params: { path: /etc/link, line: b }
  state: { files: { /etc/link: { target: real }, /etc/real: { content: "a\n" } } }
  expect:
    {
      status: changed,
      after: { files: { /etc/link: { type: link }, /etc/real: { content: "a\nb\n" } } },
    }
- name: tells the name of the backup
  params: { path: /etc/f, line: b, backup: true }
  state: { files: { /etc/f: { content: "a\n" } } }
  answers: [{ stdout: /etc/f.old }]
  expect: { status: changed, result: { backup: /etc/f.old } }
- name: has the file validated
  params: { path: /etc/f, line: b, validate: sshd -t -f %s }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: changed, script: [sshd -t -f] }
- name: keeps bytes that are no text
  params: { path: /etc/f, line: "é" }
  state: { files: { /etc/f: { base64: /woK } } }
  expect: { status: changed, script: ["/woKw6kK"], again: ok }
- name: takes the carriage return of a line for its end
  params: { path: /etc/f, line: a }
  state: { files: { /etc/f: { content: "a\r\nb\n" } } }
  expect:
    {
      status: changed,
      result: { msg: line replaced },
      after: { files: { /etc/f: { content: "a\nb\n" } } },
    }
- name: needs a line
  params: { path: /etc/f }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: failed, message: line is required with state=present }
- name: does not know a file whose content is not known
  params: { path: /etc/f, line: a }
  given: [{ copy: { content: "<unknown>", dest: /etc/f } }]
  expect: { status: unknown }
- name: sees a line that the same run adds
  params: { path: /etc/f, line: b }
  state: { files: { /etc/f: { content: "a\n" } } }
  given: [{ lineinfile: { path: /etc/f, line: b } }]
  expect: { status: ok }
- name: searches bytes, so a letter with an accent is no word character
  params: { path: /etc/f, regexp: '^caf\w$', line: x }
  state: { files: { /etc/f: { content: "café\n" } } }
  expect: { status: changed, after: { files: { /etc/f: { content: "café\nx\n" } } } }
- name: warns of an empty regular expression
  params: { path: /etc/f, regexp: '', line: x }
  state: { files: { /etc/f: { content: "a\n" } } }
  expect: { status: changed, result: { warnings: [/regular expression is an empty string/] } }
- name: puts no file in the place of a device
  params: { path: /etc/masked, line: a }
  state: { files: { /etc/masked: { target: /dev/null }, /dev/null: { type: char } } }
  expect: { status: failed, message: /etc/masked is not a regular file }
