# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "echo {{ inventory_hostname }}"
      run_once: true
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - set_fact: { shared: "from {{ inventory_hostname }}" }
      run_once: true
    - debug: { msg: "{{ shared }}" }
    - debug: { msg: once }
      run_once: true
      when: inventory_hostname == 'h2'
    - debug: { msg: "{{ item }}" }
      run_once: true
      loop: [a, b]
