- hosts: all
  gather_facts: false
  tasks:
    - action: debug msg="old {{ inventory_hostname }}"
    - action: { module: debug, msg: mapping }
    - local_action: command echo "{{ inventory_hostname }}"
      register: r
    - debug: { var: r.stdout }
    - local_action: { module: command, cmd: echo mapped }
      register: r
    - debug: { var: r.stdout }
    - action: command
      args: { cmd: echo args }
      register: r
    - debug: { var: r.stdout }
