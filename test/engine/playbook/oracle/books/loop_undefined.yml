# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: "{{ item }}" }
      loop: "{{ nothing }}"
      when: nothing is defined
    - debug: { msg: "{{ item }}" }
      loop: "{{ nothing | default([]) }}"
    - debug: { msg: "{{ item }}" }
      loop: "{{ nothing }}"
      ignore_errors: true
    - debug: { msg: "{{ item }}" }
      loop: a text
      ignore_errors: true
