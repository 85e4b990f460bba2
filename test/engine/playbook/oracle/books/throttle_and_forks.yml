# args: -f 1
- hosts: all
  gather_facts: false
  throttle: 2
  tasks:
    - command: "echo {{ inventory_hostname }}"
      throttle: 1
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - debug: { msg: "{{ ansible_forks }}" }
