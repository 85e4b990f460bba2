# A handler that notifies itself does not run again; one that it notifies before it does, next time.
- hosts: h1:h2
  gather_facts: false
  tasks:
    - command: echo task
      notify: [itself, second]
    - meta: flush_handlers
    - command: echo between
    - meta: flush_handlers
    - command: echo end
  handlers:
    - name: first
      command: echo first
    - name: itself
      command: echo itself
      notify: topic
      listen: topic
    - name: second
      command: echo second
      notify: first
    - name: last
      command: echo never
