# Handlers of a role that is included again have the keywords of the last include.
- hosts: h1:h2
  gather_facts: false
  tasks:
    - block:
        - include_role: { name: plain, tasks_from: notifying }
      when: inventory_hostname == 'h1'
    - include_role: { name: plain, tasks_from: notifying }
