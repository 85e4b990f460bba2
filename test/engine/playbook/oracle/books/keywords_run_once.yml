# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  roles:
    - { role: plain, run_once: true }
  tasks:
    - block:
        - command: "echo {{ inventory_hostname }}"
          register: r
        - command: "echo all {{ inventory_hostname }}"
          run_once: false
      run_once: true
    - debug: { msg: "{{ r.stdout }}" }
- hosts: all
  gather_facts: false
  serial: 2
  run_once: true
  tasks:
    - command: "echo {{ inventory_hostname }}"
      register: r
    - debug: { msg: "{{ r.stdout }} {{ inventory_hostname }}" }
      run_once: false
