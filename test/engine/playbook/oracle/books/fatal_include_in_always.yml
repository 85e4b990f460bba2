# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - block:
        - include_tasks: parts/failing.yml
          when: inventory_hostname == 'h2'
        - debug: { msg: others }
      always:
        - debug: { msg: always }
        - include_tasks: parts/said.yml
    - debug: { msg: never }
