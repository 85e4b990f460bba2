# args: -f 5
# args: -l h1:h3
- hosts: h1:h3
  gather_facts: false
  ignore_unreachable: true
  vars: &away
    ansible_connection: "{{ 'ssh' if inventory_hostname == 'h3' else 'local' }}"
    ansible_host: 127.0.0.1
    ansible_port: 9
  tasks:
    - command: "true"
    - debug: { msg: still there }
    - command: "true"
      ignore_unreachable: false
    - debug: { msg: left behind }
- hosts: h1:h2
  gather_facts: false
  roles:
    - role: sleeping
      ignore_unreachable: true
      when: inventory_hostname == 'h2'
      vars: { ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: 9 }
  tasks:
    - block:
        - command: "true"
          vars:
            ansible_connection: "{{ 'ssh' if inventory_hostname == 'h2' else 'local' }}"
            ansible_host: 127.0.0.1
            ansible_port: 9
      ignore_unreachable: true
    - debug: { msg: "{{ ansible_play_hosts }}" }
    - command: "true"
      notify: away
  handlers:
    - name: away
      command: "true"
      ignore_unreachable: true
      vars:
        ansible_connection: "{{ 'ssh' if inventory_hostname == 'h2' else 'local' }}"
        ansible_host: 127.0.0.1
        ansible_port: 9
