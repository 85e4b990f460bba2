# Steps that an author wrote are left out by tags like any other task.
# args: -f 5
# args: -t one
# args: -t two
# args: --skip-tags two
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: first
      tags: [one, two]
    - meta: flush_handlers
    - meta: flush_handlers
      tags: two
    - meta: end_host
      when: inventory_hostname == 'h2'
      tags: one
    - command: "true"
      notify: second
      tags: one
    - block:
        - meta: end_play
      tags: [never, two]
    - debug: { msg: end }
      tags: one
  handlers:
    - name: first
      debug: { msg: first }
    - name: second
      debug: { msg: second }
