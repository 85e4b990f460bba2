# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: topic
    - command: "true"
      notify: named
      when: inventory_hostname == 'h1'
  handlers:
    - name: one
      listen: topic
      debug: { msg: one }
    - name: two
      listen: [topic, other]
      debug: { msg: two }
    - name: named
      listen: other
      debug: { msg: named }
