# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  pre_tasks:
    - command: "true"
      notify: h
  tasks:
    - debug: { msg: tasks }
    - command: "true"
      notify: h
      when: inventory_hostname == 'h1'
    - meta: flush_handlers
    - debug: { msg: flushed }
    - block:
        - command: "true"
          notify: h
        - meta: flush_handlers
        - debug: { msg: in block }
  post_tasks:
    - command: "true"
      notify: [h, i]
  handlers:
    - name: h
      debug: { msg: handled }
    - name: i
      debug: { msg: other }
      when: inventory_hostname != 'h3'
