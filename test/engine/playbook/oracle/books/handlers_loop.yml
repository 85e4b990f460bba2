# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - command: "echo {{ item }}"
      loop: [a, b]
      changed_when: item == 'b'
      notify: h
  handlers:
    - name: h
      command: "echo {{ item }}"
      loop: [x, y]
      register: r
      notify: after
    - name: after
      debug: { msg: "{{ r.results | map(attribute='stdout') | list }}" }
