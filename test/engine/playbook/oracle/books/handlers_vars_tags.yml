# args: -f 5
# args: -t x
# args: --skip-tags y
- hosts: all
  gather_facts: false
  vars: { v: play }
  tasks:
    - command: "true"
      notify: [plain, tagged, other]
      tags: x
      vars: { v: task }
  handlers:
    - name: plain
      debug: { msg: "{{ v }}" }
    - name: tagged
      debug: { msg: "{{ v }}" }
      vars: { v: handler }
      tags: y
    - name: other
      debug: { msg: "{{ v }} {{ w | default('no w') }}" }
      vars: { w: "{{ v }} twice" }
      tags: [x, y]
