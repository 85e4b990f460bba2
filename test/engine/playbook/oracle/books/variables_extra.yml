# args: -e over=extra -e {"made":[1,2]} -e n=5
- hosts: h1
  gather_facts: false
  vars: { over: play }
  tasks:
    - debug: { msg: "{{ over }} {{ made | default('no') }} {{ n | default(0) }}" }
    - set_fact: { over: fact }
    - debug: { msg: "{{ over }}" }
      vars: { over: task }
