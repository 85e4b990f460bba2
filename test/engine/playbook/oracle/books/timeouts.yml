# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - command: sleep 5
      timeout: 1
      ignore_errors: true
      register: r
    - debug: { msg: "{{ r is failed }}" }
    - command: echo quick
      timeout: 30
