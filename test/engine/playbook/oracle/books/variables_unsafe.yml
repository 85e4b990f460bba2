# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars: { raw_text: !unsafe "{{ not }} {% a %}", plain: x }
  tasks:
    - debug: { msg: "{{ raw_text }}" }
    - command: "echo '{{ raw_text }}'"
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - set_fact: { kept: "{{ r.stdout }}" }
    - debug: { msg: "{{ kept }}" }
    - debug: { msg: !unsafe "{{ plain }}" }
    - debug: { msg: "{{ '{{ plain }}' }}" }
