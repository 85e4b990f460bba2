# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - include_tasks: parts/scoped.yml
      vars: { given: "from include {{ inventory_hostname }}" }
    - debug: { msg: "{{ given | default('unset') }}" }
    - import_tasks: parts/scoped.yml
      vars: { given: from import }
    - block:
        - include_tasks: parts/scoped.yml
      vars: { given: from block }
    - include_tasks: parts/scoped.yml
      loop: [a, b]
      vars: { given: "loop {{ item }}" }
