- hosts: h1
  gather_facts: false
  vars: { port: 80 }
  roles:
    - role: spec
      names: [a, b]
      mode: fast
  tasks:
    - block:
        - include_role: { name: spec }
          vars: { port: none, mode: quick }
      rescue:
        - debug: { msg: "{{ ansible_failed_result.argument_errors | length }} {{ ansible_failed_result.validate_args_context.argument_spec_name }}" }
    - block:
        - include_role: { name: spec, tasks_from: other }
      rescue:
        - debug: { msg: "{{ ansible_failed_result.argument_errors | length }}" }
    - include_role: { name: spec, tasks_from: other, rolespec_validate: false }
      vars: { word: w }
    - block:
        - include_role: { name: spec }
          vars: { port: "81", nested: { depth: x } }
      rescue:
        - debug: { msg: "nested" }
    - validate_argument_spec:
        argument_spec: { a: { type: int, required: true } }
        provided_arguments: { a: 3 }
      register: r
    - debug: { var: r.msg }
    - validate_argument_spec:
        argument_spec: { a: { type: int, required: true } }
        provided_arguments: { a: 3, b: 4 }
      register: r
      ignore_errors: true
    - debug: { var: r.argument_errors | length }
