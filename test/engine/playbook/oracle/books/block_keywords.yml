# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  vars: { a: play, b: play }
  tasks:
    - block:
        - debug: { msg: "{{ a }} {{ b }} {{ c }}" }
        - debug: { msg: "{{ a }} {{ b }}" }
          vars: { a: task }
        - shell: env | grep -E '^(ONE|TWO|THREE)=' | sort
          environment: { TWO: "2" }
          register: r
        - debug: { msg: "{{ r.stdout_lines }}" }
      vars: { a: block, c: "{{ b }} in block" }
      when: inventory_hostname != 'h2'
      environment: { ONE: "1", THREE: "{{ inventory_hostname }}" }
      tags: [t]
    - block:
        - command: "false"
        - debug: { msg: goes on }
      ignore_errors: true
