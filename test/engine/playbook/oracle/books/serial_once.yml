# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  serial: 2
  tasks:
    - command: "echo {{ inventory_hostname }}"
      run_once: true
      register: r
    - debug: { msg: "{{ r.stdout }}" }
