- hosts: all
  gather_facts: false
  vars: { svc: web }
  tasks:
    - command: "true"
      notify: "restart web"
    - command: "true"
      notify: topic
    - command: "true"
      notify: ["{{ 'block' }} handler"]
    - command: "true"
      loop: [a, b]
      notify: "item {{ item | default('x') }}"
      ignore_errors: true
      when: false
  handlers:
    - name: "restart {{ svc }}"
      debug: { msg: "restarted {{ svc }}" }
    - name: listener
      listen: topic
      debug: { msg: topic heard }
      notify: chained
    - name: chained
      debug: { msg: chained }
    - name: block
      block:
        - name: block handler
          debug: { msg: in a block }
    - name: listens to two
      listen: [topic, other]
      debug: { msg: two }
