# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - include_tasks: parts/loop.yml
      loop: [a, b]
    - include_tasks: "parts/{{ item }}.yml"
      loop: [said, nosuch, said]
      when: item != 'nosuch'
    - include_tasks: parts/said.yml
      loop: [1]
      loop_control: { loop_var: outer }
      when: inventory_hostname == 'h2'
