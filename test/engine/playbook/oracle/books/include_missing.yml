- hosts: all
  gather_facts: false
  tasks:
    - include_tasks: parts/nosuch.yml
      ignore_errors: true
    - debug: { msg: on }
