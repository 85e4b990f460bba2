# What the inventory says about the connection wins over keywords at any level.
- hosts: web
  gather_facts: false
  connection: ssh
  port: 9
  remote_user: nobody
  roles:
    - { name: plain, connection: ssh, port: 9, remote_user: nobody }
  tasks:
    - block:
        - command: "true"
        - debug: { msg: "{{ ansible_connection }} {{ ansible_port | default('no port') }}" }
      connection: ssh
      port: 9
      remote_user: nobody
    - command: "true"
      connection: ssh
      port: 9
      remote_user: nobody
      notify: connected
  handlers:
    - name: connected
      command: "true"
      connection: ssh
      port: 9
      remote_user: nobody
- hosts: localhost
  gather_facts: false
  connection: local
  tasks:
    - command: "true"
    - command: "true"
      connection: ssh
      port: 9
      ignore_unreachable: true
    - block:
        - command: "true"
      connection: local
