# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - fail: { msg: x }
      run_once: true
    - debug: { msg: never }
