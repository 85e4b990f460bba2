# args:
# args: --check
- hosts: h1
  gather_facts: false
  tasks:
    - name: a command is skipped
      command: touch {{ work }}/touched
      check_mode: true
      register: asked
    - debug: {msg: "{{ asked is skipped }} {{ asked.rc }} {{ asked.stdout_lines }}"}
    - name: with creates it would change something
      command: touch {{ work }}/touched
      args: {creates: "{{ work }}/touched"}
      check_mode: true
    - name: raw is skipped
      raw: touch {{ work }}/touched
      check_mode: true
    - name: fetch is skipped
      fetch: {src: /etc/passwd, dest: "{{ work }}/fetched", flat: true}
      check_mode: true
    - name: waiting is skipped
      wait_for: {path: "{{ work }}/touched"}
      check_mode: true
    - name: a question about a file
      copy: {content: "one\n", dest: "{{ work }}/conf", mode: "0644"}
      check_mode: true
    - stat: {path: "{{ work }}/conf"}
      register: after
    - debug: {msg: "{{ after.stat.exists }}"}
    - name: the change is still to be made
      copy: {content: "one\n", dest: "{{ work }}/conf", mode: "0644"}
