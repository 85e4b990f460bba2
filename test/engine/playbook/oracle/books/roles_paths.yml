# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  roles: [paths]
  tasks:
    - debug: { msg: "{{ role_path | default('none') }}" }
