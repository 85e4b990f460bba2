# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - fail: { msg: x }
      when: inventory_hostname == 'h1'
      any_errors_fatal: true
    - debug: { msg: never }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: next }
