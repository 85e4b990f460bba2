# args: -f 5
# args: --check
- hosts: h1
  gather_facts: false
  check_mode: true
  tasks:
    - copy: { dest: "{{ work }}/play", content: x }
    - copy: { dest: "{{ work }}/task", content: x }
      check_mode: false
    - debug: { msg: "{{ ansible_check_mode }}" }
    - block:
        - copy: { dest: "{{ work }}/block", content: x }
        - copy: { dest: "{{ work }}/inner", content: x }
          check_mode: true
      check_mode: false
      notify: [forced, kept]
  handlers:
    - name: forced
      copy: { dest: "{{ work }}/forced", content: x }
      check_mode: false
    - name: kept
      copy: { dest: "{{ work }}/kept", content: x }
- hosts: h1
  gather_facts: false
  roles:
    - { role: copying, copied: role, check_mode: true }
    - { role: copying, copied: forced_role, check_mode: false }
