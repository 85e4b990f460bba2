# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - set_fact: { a: 1, b: "{{ inventory_hostname }}", c: [1, 2], d: { e: true } }
    - debug: { msg: "{{ a }} {{ b }} {{ c }} {{ d.e }} {{ a is number }}" }
    - set_fact: { a: "{{ a + 1 }}", cacheable: true }
    - debug: { msg: "{{ a }} {{ hostvars['h1'].b }} {{ hostvars.h2.a }}" }
    - set_fact: { "n_{{ b }}": x }
    - debug: { msg: "{{ vars['n_' + b] }}" }
    - set_fact:
        text: "{{ '%05d' | format(a) }}"
        nothing: "{{ none }}"
        yes_text: "yes"
        yes_bool: yes
    - debug: { msg: "{{ text }} {{ nothing is none }} {{ yes_text == 'yes' }} {{ yes_bool }}" }
