# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - include_tasks: parts/failing.yml
      rescue:
        - debug: { msg: "rescued {{ ansible_failed_result.msg }}" }
      always:
        - include_tasks: parts/said.yml
    - include_tasks: parts/failing.yml
      when: inventory_hostname == 'h2'
    - debug: { msg: "left {{ ansible_play_hosts }}" }
