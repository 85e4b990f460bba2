# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: echo secret
      no_log: true
      register: r
    - debug: { msg: "{{ r.stdout | length }}" }
    - command: "echo {{ item }}"
      loop: [a, b]
      no_log: "{{ inventory_hostname == 'h1' }}"
