- hosts: all
  gather_facts: false
  tasks:
    - group_by: { key: never_made }
      when: false
- hosts: web:never_made:!also_missing
  gather_facts: false
  tasks:
    - debug: { msg: the rest of the pattern counts }
