# args: -l web
# args: -l all:!h1
# args: -l h[1:2]
- hosts: all:!h3
  gather_facts: false
  tasks:
    - debug: { msg: "{{ inventory_hostname }}" }
- hosts: web:&all
  gather_facts: false
  tasks:
    - debug: { msg: "{{ ansible_play_hosts }}" }
- hosts: ["h1", db]
  gather_facts: false
  tasks:
    - debug: { msg: x }
- hosts: ~h[23]
  gather_facts: false
  tasks:
    - debug: { msg: y }
- hosts: empty
  tasks:
    - debug: { msg: never }
