- hosts: all
  gather_facts: false
  no_log: true
  roles:
    - { role: plain, no_log: false }
  tasks:
    - debug: { msg: hidden }
    - command: echo hidden
      register: r
    - debug: { msg: "{{ r.stdout }}" }
      no_log: false
    - block:
        - debug: { msg: shown }
        - debug: { msg: hidden }
          no_log: true
      no_log: false
    - command: "true"
      loop: [a, b]
      notify: told
  handlers:
    - name: told
      debug: { msg: told }
      no_log: false
- hosts: h1
  gather_facts: false
  roles:
    - { role: plain, no_log: true }
  tasks:
    - block:
        - fail: { msg: hidden }
      no_log: true
      rescue:
        - debug: { msg: "{{ ansible_failed_result.msg | default('no words') }}" }
