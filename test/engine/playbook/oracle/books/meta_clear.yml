# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - set_fact: { a: 1 }
    - meta: clear_facts
    - debug: { msg: "{{ a | default('gone') }}" }
    - command: "false"
      when: inventory_hostname == 'h1'
    - debug: { msg: on }
    - meta: clear_host_errors
    - debug: { msg: again }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: next }
