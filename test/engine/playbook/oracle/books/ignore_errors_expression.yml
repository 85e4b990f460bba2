# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "false"
      ignore_errors: "{{ inventory_hostname != 'h2' }}"
    - debug: { msg: "left {{ ansible_play_hosts }}" }
    - debug: { msg: "{{ undefined_name }}" }
      ignore_errors: true
      register: r
    - debug: { msg: "{{ r is failed }}" }
