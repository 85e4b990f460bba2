- hosts: h1
  gather_facts: false
  tasks:
    - copy: {content: "one\n", dest: "{{ work }}/conf", mode: "0644"}
    - lineinfile: {path: "{{ work }}/conf", line: two}
      diff: true
      register: edit
    - debug: {msg: "{{ edit.diff[0].before }}|{{ edit.diff[0].after }}"}
    - command: {cmd: "true", executable: /bin/sh}
      register: ran
    - debug: {msg: "{{ ran.warnings | length }}"}
