# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: [bad, good]
    - debug: { msg: on }
  handlers:
    - name: bad
      fail: { msg: bad }
      when: inventory_hostname == 'h1'
    - name: good
      debug: { msg: good }
  post_tasks:
    - debug: { msg: post }
