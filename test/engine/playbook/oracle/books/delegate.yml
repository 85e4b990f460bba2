# args: -f 5
# args: --diff
- hosts: h1:h2
  gather_facts: false
  tasks:
    - command: "echo {{ inventory_hostname }} {{ where }}"
      delegate_to: h3
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - set_fact: { mine: "{{ inventory_hostname }}" }
      delegate_to: h3
      delegate_facts: true
      when: inventory_hostname == 'h2'
    - debug: { msg: "{{ mine | default('unset') }} {{ hostvars.h3.mine | default('unset') }}" }
    - command: "echo {{ item }}"
      delegate_to: "{{ item }}"
      loop: [h1, h3]
      register: r
    - debug: { msg: "{{ r.results | map(attribute='stdout') | list }}" }
    - command: echo local
      delegate_to: localhost
      register: r
    - debug: { msg: "{{ r.stdout }}" }
