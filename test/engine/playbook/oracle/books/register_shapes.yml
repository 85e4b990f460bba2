# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - set_fact: { a: 1 }
      register: r
    - debug: { msg: "{{ r.ansible_facts }} {{ r.changed }}" }
    - copy: { content: x, dest: "{{ work }}/x" }
      register: r
    - debug: { msg: "{{ r.dest | basename }} {{ r.checksum }} {{ r.size }} {{ r.state }} {{ r.mode }}" }
    - debug: { msg: x }
      register: r
    - debug: { msg: "{{ r }}" }
    - include_tasks: parts/said.yml
      register: r
    - meta: noop
    - assert: { that: true }
      register: r
    - debug: { msg: "{{ r.msg }}" }
