# args: --check --diff
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - copy: { content: "a\n", dest: "{{ work }}/a" }
    - copy: { content: "b\n", dest: "{{ work }}/b", mode: "0600" }
      diff: false
    - file: { path: "{{ work }}", state: directory }
