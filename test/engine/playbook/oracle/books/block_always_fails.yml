# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - debug: { msg: fine }
      always:
        - fail: { msg: always }
          when: inventory_hostname != 'h3'
    - debug: { msg: only h3 }
