# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - copy: { content: a, dest: "{{ work }}/a" }
      check_mode: true
      register: r
    - debug: { msg: "{{ r.changed }}" }
    - stat: { path: "{{ work }}/a" }
      register: s
    - debug: { msg: "{{ s.stat.exists }}" }
    - copy: { content: a, dest: "{{ work }}/a" }
      check_mode: false
