- hosts: all
  gather_facts: false
  tasks:
    - block:
        - command: "true"
          when: inventory_hostname == 'h1'
        - command: "true"
          changed_when: false
        - command: "true"
          notify: inner
          when: inventory_hostname == 'h2'
        - block:
            - command: "true"
              when: inventory_hostname == 'h3'
          notify: [deep]
      notify: outer
  handlers:
    - name: outer
      debug: { msg: outer }
    - name: inner
      debug: { msg: inner }
    - name: deep
      debug: { msg: deep }
    - name: never
      debug: { msg: never }
