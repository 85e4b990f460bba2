- hosts: h1:h2
  gather_facts: false
  roles:
    - { role: setting, delegate_to: h3, delegate_facts: true }
  tasks:
    - debug: { msg: "{{ set_by | default('none') }} {{ hostvars['h3'].set_by | default('none') }}" }
    - block:
        - set_fact: { block_fact: "{{ inventory_hostname }}" }
        - command: "true"
          register: r
        - set_fact: { own_fact: "{{ inventory_hostname }}" }
          delegate_facts: false
      delegate_to: h3
      delegate_facts: true
      run_once: true
    - debug:
        msg: "{{ block_fact | default('none') }} {{ hostvars['h3'].block_fact | default('none') }} \
          {{ own_fact | default('none') }}"
    - command: "true"
      notify: facts of a handler
  handlers:
    - name: facts of a handler
      set_fact: { handler_fact: "{{ inventory_hostname }}" }
      delegate_to: h3
      delegate_facts: true
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: "{{ set_by | default('none') }} {{ handler_fact | default('none') }}" }
