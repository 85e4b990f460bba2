- hosts: all
  gather_facts: false
  max_fail_percentage: 20
  tasks:
    - debug: { msg: before }
    - command: "true"
      vars: { ansible_connection: "{{ 'ssh' if inventory_hostname == 'h2' else 'local' }}", ansible_host: 127.0.0.1, ansible_port: 9 }
    - debug: { msg: after }
