- hosts: web
  gather_facts: false
  vars: { greeting: play greeting }
  pre_tasks:
    - name: before
      command: echo before
      notify: told
  roles:
    - web
    - { role: web, colour: param colour, when: inventory_hostname == "h1" }
  tasks:
    - name: after roles
      debug: { msg: "{{ greeting }}" }
  post_tasks:
    - name: last
      debug: { msg: last }
