# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  ignore_errors: true
  roles:
    - { role: failing, ignore_errors: true }
  tasks:
    - fail: { msg: play }
    - block:
        - fail: { msg: taken }
          ignore_errors: false
      rescue:
        - debug: { msg: rescued }
    - command: "true"
      notify: [broken, after]
  handlers:
    - name: broken
      fail: { msg: handler }
      ignore_errors: true
    - name: after
      debug: { msg: after }
- hosts: all
  gather_facts: false
  roles:
    - { role: failing, ignore_errors: true }
  tasks:
    - debug: { msg: still there }
