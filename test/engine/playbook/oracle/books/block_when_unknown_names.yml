# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - block:
        - debug: { msg: "{{ nothing }}" }
      when: nothing is defined
    - debug: { msg: "{{ nothing }}" }
      ignore_errors: true
    - debug: { msg: x }
      when: nothing.deep is defined
    - debug: { msg: x }
      when: nothing == 1
      ignore_errors: true
    - debug: { msg: "{{ nothing | default('d') }} {{ (nothing | default({})).x | default('e') }}" }
