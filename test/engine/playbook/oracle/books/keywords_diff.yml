# args: -f 5
# args: --diff
# args: --diff --check
- hosts: h1
  gather_facts: false
  diff: true
  roles:
    - { role: copying, copied: role, diff: false }
  tasks:
    - copy: { dest: "{{ work }}/play", content: x }
    - block:
        - copy: { dest: "{{ work }}/block", content: x }
        - copy: { dest: "{{ work }}/task", content: x }
          diff: true
          notify: last
      diff: false
  handlers:
    - name: last
      copy: { dest: "{{ work }}/handler", content: x }
      diff: false
