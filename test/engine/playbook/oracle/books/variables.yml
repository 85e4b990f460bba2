- hosts: all
  gather_facts: false
  vars: { play_var: play, over: play }
  vars_files: [parts/vars.yml]
  tasks:
    - { name: layers, debug: { msg: "{{ layer }} | {{ where }} | {{ deep }} | {{ over }}" } }
    - name: task vars win
      debug: { msg: "{{ over }} {{ play_var }}" }
      vars: { over: task }
    - name: block vars
      vars: { over: block }
      block:
        - { name: in block, debug: { msg: "{{ over }}" } }
        - { name: task in block, debug: { msg: "{{ over }}" }, vars: { over: task } }
    - name: set
      set_fact: { over: fact, made: "{{ 1 + 2 }}", cat: "{{ layer }}!" }
    - {
        name: fact wins over task vars,
        debug: { msg: "{{ over }} {{ made }} {{ cat }}" },
        vars: { over: task },
      }
    - {
        name: hostvars,
        debug: { msg: "{{ hostvars['h2'].layer }} {{ hostvars['h3'].cat | default('none') }}" },
      }
    - {
        name: groups,
        debug: { msg: "{{ groups['web'] }} {{ group_names }} {{ groups.keys() | list | sort }}" },
      }
    - { name: hosts, debug: { msg: "{{ ansible_play_hosts_all }} {{ inventory_hostname_short }}" } }
    - name: once
      command: echo "{{ inventory_hostname }}"
      run_once: true
      register: once
    - { name: all have it, debug: { msg: "{{ once.stdout }}" } }
    - name: delegated
      command: echo "{{ inventory_hostname }} on {{ layer }}"
      delegate_to: h3
      register: there
    - { name: delegated said, debug: { msg: "{{ there.stdout }}" } }
    - name: include_vars
      include_vars: parts/more.yml
    - { name: include_vars wins over play, debug: { msg: "{{ play_var }} {{ from_more }}" } }
    - { name: omit, debug: { msg: "{{ nowhere | default(omit) }}" } }
    - name: nested defaults
      debug: { msg: "{{ a.b.c | default('deep default') }} {{ lookup('vars', 'play_var') }}" }
    - name: a register in a template of a variable
      debug: { msg: "{{ later }}" }
      vars: { later: "{{ once.stdout }} and {{ made }}" }
