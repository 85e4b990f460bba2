# A role that is brought in again has its handlers once.
- hosts: all
  gather_facts: false
  tasks:
    - import_role: { name: plain, tasks_from: notifying }
    - include_role: { name: plain, tasks_from: notifying }
    - include_role: { name: plain, tasks_from: notifying }
      vars: { plain_var: another }
    - include_role: { name: plain, tasks_from: notifying }
      loop: [a, b]
