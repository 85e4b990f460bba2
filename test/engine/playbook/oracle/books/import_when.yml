# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - set_fact: { go: true }
    - import_tasks: parts/condition.yml
      when: go
    - import_tasks: parts/condition.yml
      when: not go
    - import_role: { name: dep }
      when: inventory_hostname == 'h2'
