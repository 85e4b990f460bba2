# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  vars: { n: 3 }
  tasks:
    - assert: { that: [n == 3, "n is number"], success_msg: good, quiet: true }
    - assert: { that: n == 4, fail_msg: "n is {{ n }}" }
      ignore_errors: true
      register: r
    - debug: { msg: "{{ r.msg }} {{ r.evaluated_to }} {{ r.assertion }}" }
    - fail:
      when: false
    - fail: { msg: "custom {{ n }}" }
      register: r
      ignore_errors: true
    - debug: { msg: "{{ r.msg }}" }
    - debug: { var: n, verbosity: 3 }
    - debug: { msg: [a, { b: c }] }
    - debug:
    - ping: { data: pong2 }
      register: r
    - debug: { msg: "{{ r.ping }}" }
