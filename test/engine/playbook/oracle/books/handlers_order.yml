# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: [third, first]
    - command: "true"
      notify: first
    - debug: { msg: not changed }
      notify: second
    - command: "true"
      changed_when: false
      notify: second
  handlers:
    - name: first
      debug: { msg: first }
    - name: second
      debug: { msg: second }
    - name: third
      debug: { msg: third }
