# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars: { a: "{{ b }}-{{ c }}", b: "{{ c }}{{ c }}", c: x, d: "{{ undefined_name }}" }
  tasks:
    - debug: { msg: "{{ a }}" }
    - set_fact: { c: y }
    - debug: { msg: "{{ a }}" }
    - debug: { msg: "{{ d is defined }}" }
    - debug: { msg: "{{ d | default('e') }}" }
    - debug: { var: a }
    - debug: { var: "[a, b]" }
    - debug: { var: undefined_name }
    - debug: { msg: "{{ a }}" }
      vars: { c: z }
