# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - fail: { msg: x }
          when: inventory_hostname == 'h1'
        - debug: { msg: never }
      any_errors_fatal: true
      always:
        - debug: { msg: always }
    - debug: { msg: never }
