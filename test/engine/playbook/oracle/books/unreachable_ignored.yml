# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      vars: { ansible_connection: "{{ 'ssh' if inventory_hostname == 'h2' else 'local' }}", ansible_host: 127.0.0.1, ansible_port: 9 }
      ignore_unreachable: true
      register: r
    - debug: { msg: "{{ r.unreachable | default(false) }}" }
    - block:
        - command: "true"
          vars: { ansible_connection: "{{ 'ssh' if inventory_hostname == 'h3' else 'local' }}", ansible_host: 127.0.0.1, ansible_port: 9 }
      rescue:
        - debug: { msg: not rescued }
    - debug: { msg: "left {{ ansible_play_hosts }}" }
