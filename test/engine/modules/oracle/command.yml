- name: command
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "command: make the folder"
      file: { path: /srv/oracle/command, state: directory, mode: "0755" }
    - name: "command: a program"
      command: echo hello
    - name: "command: words in quotes"
      command: printf '%s|' "a b" c\ d
    - name: "command: a list of words"
      command: { argv: [printf, "%s|", "a  b", $HOME] }
    - name: "command: standard error"
      shell: echo out; echo err >&2
    - name: "command: an exit code"
      command: sh -c 'exit 3'
    - name: "command: a program that is not there"
      command: no-such-program-here
    - name: "command: a folder"
      command: { cmd: pwd, chdir: /srv/oracle/command/ }
    - name: "command: a folder that is not there"
      command: { cmd: pwd, chdir: /srv/oracle/command/none }
    - name: "command: creates"
      command: { cmd: touch /srv/oracle/command/made, creates: /srv/oracle/command/made }
    - name: "command: creates again"
      command: { cmd: touch /srv/oracle/command/made, creates: /srv/oracle/command/made }
    - name: "command: creates by a pattern"
      command: { cmd: touch /srv/oracle/command/more, creates: /srv/oracle/command/ma* }
    - name: "command: removes"
      command: { cmd: rm /srv/oracle/command/made, removes: /srv/oracle/command/made }
    - name: "command: removes again"
      command: { cmd: rm /srv/oracle/command/made, removes: /srv/oracle/command/made }
    - name: "command: input"
      command: { cmd: cat, stdin: hello }
    - name: "command: input without an end"
      command: { cmd: wc -c, stdin: hello, stdin_add_newline: false }
    - name: "command: ends of output kept"
      command: { cmd: echo x, strip_empty_ends: false }
    - name: "command: empty lines"
      shell: printf 'a\n\nb\n\n'
    - name: "command: a shell"
      shell: echo $((1 + 2)) | tr 3 4
    - name: "command: another shell"
      shell: { cmd: "echo ${BASH_VERSION:+bash}", executable: /bin/bash }
    - name: "command: an environment"
      shell: echo $ORACLE
      environment: { ORACLE: told }
    - name: "command: changed by a condition"
      command: echo same
      changed_when: false
    - name: "command: failed by a condition"
      command: echo bad
      register: said
      failed_when: "'bad' in said.stdout"
    - name: "command: raw"
      raw: echo raw; echo err >&2
    - name: "command: raw with an exit code"
      raw: exit 4
    - name: "command: wide letters"
      command: echo 'äöü €'
    - name: "command: no command"
      command:
        chdir: /
    - name: "command: end state"
      shell: "find /srv/oracle/command -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/command -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
