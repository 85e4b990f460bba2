# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "echo {{ inventory_hostname }} {{ where }}"
      delegate_to: h3
      run_once: true
      register: r
    - debug: { msg: "{{ r.stdout }}" }
