# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  serial: ["30%", "50%"]
  tasks:
    - debug: { msg: "{{ ansible_play_batch }}" }
- hosts: all
  gather_facts: false
  serial: 0
  tasks:
    - debug: { msg: "{{ ansible_play_batch }}" }
- hosts: all
  gather_facts: false
  serial: 10
  tasks:
    - debug: { msg: "{{ ansible_play_batch }}" }
