# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - include_tasks: parts/outer.yml
      vars: { depth: 1 }
    - import_tasks: parts/outer.yml
      vars: { depth: 2 }
