# Hosts that failed in an earlier play have their places in the batches, and do nothing.
# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  tasks:
    - command: "test {{ inventory_hostname }} != h2"
- hosts: all
  gather_facts: false
  serial: 2
  tasks:
    - command: "echo {{ inventory_hostname }}"
      run_once: true
      register: r
    - debug: { msg: "{{ r.stdout }} {{ ansible_play_batch }} {{ ansible_play_hosts }}" }
- hosts: all
  gather_facts: false
  serial: 1
  order: reverse_inventory
  tasks:
    - debug: { msg: "{{ ansible_play_batch }}" }
- hosts: all
  gather_facts: false
  serial: 2
  max_fail_percentage: 60
  tasks:
    - command: "test {{ inventory_hostname }} != h1"
    - debug: { msg: "{{ inventory_hostname }}" }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: the end }
