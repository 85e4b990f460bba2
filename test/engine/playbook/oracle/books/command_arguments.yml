- hosts: h1
  gather_facts: false
  tasks:
    - name: a line and a list exclude each other
      command: {cmd: echo line, argv: [echo, list]}
      ignore_errors: true
    - command: {cmd: "mkdir -p deep/er", chdir: "{{ work }}"}
    - file: {src: deep/er, dest: "{{ work }}/short", state: link}
    - name: chdir resolves links
      shell: {cmd: 'basename "$PWD"', chdir: "{{ work }}/short"}
