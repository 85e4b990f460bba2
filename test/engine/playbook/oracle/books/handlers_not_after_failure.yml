# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: h
    - fail: { msg: no }
      when: inventory_hostname == 'h2'
    - debug: { msg: rest }
  handlers:
    - name: h
      debug: { msg: handled }
