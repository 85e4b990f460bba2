- hosts: h1
  vars: { ansible_system: from the play }
  tasks:
    - { name: play vars win over facts, debug: { msg: "{{ ansible_system }}" } }
    - { name: facts win over the inventory, debug: { msg: "{{ ansible_machine == 'from the inventory' }}" } }
    - { name: facts under their short names, debug: { msg: "{{ ansible_facts.system }}" } }
    - name: set_fact wins over facts
      set_fact: { ansible_kernel: made }
    - { name: made, debug: { msg: "{{ ansible_kernel }} {{ ansible_facts.kernel == 'made' }}" } }
