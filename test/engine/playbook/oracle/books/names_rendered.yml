# args: -f 5
# args: --diff
- name: "play {{ 1 + 1 }}"
  hosts: h1
  gather_facts: false
  vars: { v: value }
  tasks:
    - name: "task {{ v }}"
      debug: { msg: x }
    - name: "loop {{ item | default('none') }}"
      debug: { msg: x }
      loop: [1]
    - name: "undefined {{ nosuch }}"
      debug: { msg: x }
    - debug: { msg: no name }
