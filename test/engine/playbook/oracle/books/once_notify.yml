# args: -f 5
# args: -f 1
# args: -l h2:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      run_once: true
      notify: told
    - block:
        - command: "true"
          notify: told block
      run_once: true
  handlers:
    - { name: told, debug: { msg: "{{ inventory_hostname }}" } }
    - { name: told block, debug: { msg: "{{ inventory_hostname }}" } }
