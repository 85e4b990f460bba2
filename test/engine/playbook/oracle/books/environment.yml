# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  environment: { A: play, B: play }
  vars: { more: { C: fromvar } }
  tasks:
    - shell: "echo $A $B $C"
      environment: { B: task }
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - shell: "echo $A $B $C"
      environment: "{{ more }}"
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - shell: "echo $A $C $D"
      environment: [{ C: list }, { D: "{{ inventory_hostname }}" }]
      register: r
    - debug: { msg: "{{ r.stdout }}" }
