- hosts: all
  gather_facts: false
  tasks:
    - block:
        - block:
            - fail: {}
          any_errors_fatal: true
      always:
        - debug: { msg: tidy }
        - meta: clear_host_errors
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: the next play }
