- hosts: h1
  gather_facts: false
  roles:
    - some.things.whole
    - { role: inc, inc_param: x }
  tasks:
    - debug: { msg: "{{ ansible_collection_name is defined }}" }
    - shell: printf 'Debian\n'
      register: family
      changed_when: false
    - name: a file that a host names is found below
      include_vars: "{{ item }}"
      with_first_found:
        - files: ["{{ family.stdout }}-none.yml", "named_{{ family.stdout }}.yml"]
          paths: [collections]
    - debug: { msg: "{{ from_named }}" }
    - name: anything may be a text for an argument specification
      validate_argument_spec:
        argument_spec: { a: {}, b: { type: str }, c: { type: path } }
        provided_arguments: { a: {}, b: [1, two], c: { x: 1 } }
    - include_role: { name: spec, tasks_from: other.yml }
      vars: { word: w }
