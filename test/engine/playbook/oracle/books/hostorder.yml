- hosts: all
  gather_facts: false
  order: reverse_sorted
  serial: 1
  tasks:
    - debug: { msg: "{{ ansible_play_hosts_all }} {{ ansible_play_batch }}" }
- hosts: all
  gather_facts: false
  order: sorted
  serial: "{{ many }}"
  vars: { many: 2 }
  tasks:
    - debug: { msg: "{{ ansible_play_hosts_all }} {{ ansible_play_batch }}" }
- hosts: all
  gather_facts: false
  order: reverse_inventory
  tasks:
    - debug: { msg: "{{ ansible_play_hosts }}" }
      run_once: "{{ once }}"
      vars: { once: true }
    - debug: { msg: throttled }
      throttle: 1
