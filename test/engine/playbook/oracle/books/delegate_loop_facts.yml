# args: -f 5
# args: --diff
- hosts: web
  gather_facts: false
  tasks:
    - command: "echo {{ inventory_hostname }} for {{ item }}"
      loop: "{{ groups.all }}"
      delegate_to: "{{ item }}"
      run_once: true
      register: r
    - debug: { msg: "{{ r.results | map(attribute='stdout') | list }}" }
    - set_fact: { "f_{{ item }}": 1 }
      delegate_to: "{{ item }}"
      delegate_facts: true
      loop: [h1, h3]
      when: inventory_hostname == 'h2'
    - debug: { msg: "{{ hostvars.h3.f_h3 | default('unset') }} {{ f_h1 | default('unset') }}" }
