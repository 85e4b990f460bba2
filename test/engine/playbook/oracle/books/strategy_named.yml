- hosts: db:web
  gather_facts: false
  strategy: linear
  order: inventory
  tasks:
    - debug: { msg: "{{ ansible_play_hosts }}" }
    - command: "echo {{ inventory_hostname }}"
      run_once: true
- hosts: h1
  gather_facts: false
  order: shuffle
  strategy: ansible.builtin.linear
  tasks:
    - debug: { msg: alone }
