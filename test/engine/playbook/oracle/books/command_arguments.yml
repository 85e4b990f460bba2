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
    - name: a pattern for hidden files does not match the folder itself
      command: {cmd: "true", creates: "{{ work }}/deep/.*"}
    - debug: {msg: "{{ query('inventory_hostnames', '~(?i)H(?P<n>1)') }}"}
