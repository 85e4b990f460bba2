# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: before }
    - command: "true"
      vars: { ansible_connection: "{{ 'ssh' if inventory_hostname == 'h2' else 'local' }}", ansible_host: 127.0.0.1, ansible_port: 9 }
    - debug: { msg: "after {{ ansible_play_hosts }} {{ ansible_play_hosts_all }}" }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: next }
