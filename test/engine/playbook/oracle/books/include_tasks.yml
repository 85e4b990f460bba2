# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - include_tasks: parts/said.yml
    - include_tasks: { file: parts/said.yml, apply: { when: inventory_hostname == 'h1', tags: [x] } }
    - include_tasks: "parts/{{ 'said' }}.yml"
      when: inventory_hostname != 'h3'
      register: r
    - debug: { msg: "left {{ ansible_play_hosts }}" }
