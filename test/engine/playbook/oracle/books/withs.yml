- hosts: h1
  gather_facts: false
  vars:
    list: [a, [b, c], [[d]]]
    dict: { x: 1, y: 2 }
    users:
      - { name: u1, keys: [k1, k2] }
      - { name: u2, keys: [] }
  tasks:
    - debug: { msg: "{{ item }}" }
      with_items: "{{ list }}"
    - debug: { msg: "{{ item }}" }
      with_items: [1, "{{ list }}", z]
    - debug: { msg: "{{ item }}" }
      with_items: one
    - debug: { msg: "{{ item }}" }
      with_list: "{{ list }}"
    - debug: { msg: "{{ item.key }}={{ item.value }}" }
      with_dict: "{{ dict }}"
    - debug: { msg: "{{ item.0.name }} {{ item.1 }}" }
      with_subelements: ["{{ users }}", keys]
    - debug: { msg: "{{ item }}" }
      with_nested: [[a, b], [1, 2]]
    - debug: { msg: "{{ item }}" }
      with_together: [[a, b], [1, 2, 3]]
    - debug: { msg: "{{ item }}" }
      with_sequence: start=1 end=3 format=n%02d
    - debug: { msg: "{{ item }}" }
      with_indexed_items: [a, b]
    - debug: { msg: "{{ item | basename }}" }
      with_fileglob: parts/*.yml
    - debug: { msg: "{{ item | basename }}" }
      with_first_found: [nosuch.yml, parts/loop.yml]
    - debug: { msg: "{{ item | basename }}" }
      with_first_found:
        - files: [nosuch.yml, loop.yml]
          paths: [parts]
    - debug: { msg: "{{ item }}" }
      with_community.general.flattened: "{{ list }}"
    - debug: { msg: "{{ item }}" }
      with_ansible.builtin.items: [q]
      when: item != 'q'
    - debug: { msg: "{{ item }}" }
      with_items: []
    - debug: { msg: "{{ item }}" }
      with_vars: [dict]
    - debug: { msg: "{{ thing }} {{ i }}" }
      with_items: [a, b]
      loop_control: { loop_var: thing, index_var: i }
