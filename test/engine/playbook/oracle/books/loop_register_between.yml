# An item of a loop sees the result of the one before it under the name of the register.
- hosts: h1
  gather_facts: false
  tasks:
    - command: "echo {{ item }}"
      loop: [a, b, c, d]
      register: r
      when: r is not defined or r.stdout != 'b'
    - debug: { msg: "{{ r.results | map(attribute='stdout', default='none') | list }}" }
    - command: "echo {{ last.stdout | default('first') }} {{ item }}"
      loop: [1, 2, 3]
      register: last
    - debug: { msg: "{{ last.results | map(attribute='stdout') | list }}" }
    - fail: { msg: "{{ item }}" }
      loop: [1, 2, 3]
      register: broken
      when: broken is not defined or broken is not failed
      ignore_errors: true
