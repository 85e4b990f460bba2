# args: -f 5
# args: -f 1
# args: -l h1:h3
- name: first
  hosts: h1
  gather_facts: false
  tasks:
    - set_fact: { kept: "from first" }
    - fail: { msg: lost }
      when: false
- name: second
  hosts: h1:h2
  gather_facts: false
  vars_files: ["parts/more.yml"]
  tasks:
    - debug: { msg: "{{ kept | default('unset') }} {{ from_more }}" }
    - fail: { msg: lost }
      when: inventory_hostname == 'h2'
- name: third
  hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: "{{ ansible_play_hosts }}" }
