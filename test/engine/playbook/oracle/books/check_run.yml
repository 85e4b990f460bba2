# args: --check
- hosts: h1
  gather_facts: false
  tasks:
    - copy: { content: a, dest: "{{ work }}/a" }
    - file: { path: "{{ work }}/d", state: directory, mode: "0750" }
    - debug: { msg: "{{ ansible_check_mode }}" }
    - command: "echo {{ work }}"
      check_mode: false
      changed_when: false
      register: r
    - debug: { msg: "{{ r.rc }}" }
    - lineinfile: { path: "{{ work }}/l", line: x, create: true }
    - debug: { msg: only real }
      when: not ansible_check_mode
