- hosts: h1
  gather_facts: false
  tasks:
    - set_fact: "has_{{ item }}={{ item | upper }} last={{ item }}"
      loop: [disk, card]
    - debug: {msg: "{{ has_disk }} {{ has_card }} {{ last }}"}
    - name: a literal of the language is no name
      set_fact: {"{{ 'no' ~ 'ne' }}": 1}
      ignore_errors: true
