# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  roles: [dep]
  tasks:
    - block:
        - include_role: { name: failing }
      rescue:
        - debug: { msg: "rescued {{ ansible_failed_task.name }}" }
    - include_role: { name: failing }
      when: inventory_hostname == 'h3'
    - debug: { msg: "left {{ ansible_play_hosts }}" }
