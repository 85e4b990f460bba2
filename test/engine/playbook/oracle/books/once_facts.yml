# What one host is asked for, all of the batch know.
- hosts: all
  gather_facts: false
  tasks:
    - setup: { gather_subset: min, filter: ansible_system }
      run_once: true
    - debug: { msg: "{{ ansible_facts.system | default('none') }}" }
    - include_vars: { file: parts/vars.yml }
      run_once: true
    - debug: { msg: "{{ lookup('vars', 'over', default='none') }}" }
    - set_fact: { once: "{{ inventory_hostname }}" }
      run_once: true
    - debug: { msg: "{{ once }}" }
    - set_fact: { told: "{{ inventory_hostname }}" }
      run_once: true
      delegate_to: h3
    - debug: { msg: "{{ told | default('none') }}" }
    - set_fact: { given: "{{ inventory_hostname }}" }
      run_once: true
      delegate_to: h3
      delegate_facts: true
    - debug: { msg: "{{ given | default('none') }}" }
