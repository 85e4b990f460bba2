- hosts: web
  gather_facts: false
  vars: { wish: true }
  tasks:
    - set_fact: { shared: "{{ inventory_hostname }}" }
      run_once: "{{ wish }}"
    - set_fact: { given: "{{ inventory_hostname }}" }
      delegate_to: h3
      delegate_facts: "{{ wish }}"
      when: inventory_hostname == 'h1'
    - debug: { msg: "{{ shared | default('-') }} {{ given | default('-') }} {{ hostvars.h3.given | default('-') }}" }
