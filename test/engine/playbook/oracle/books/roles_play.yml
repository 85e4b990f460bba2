# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  pre_tasks:
    - debug: { msg: pre }
  roles:
    - dep
    - { role: inc, inc_param: param, tags: [x] }
    - role: inc
      vars: { inc_param: var }
      when: inventory_hostname == 'h1'
    - dep
  tasks:
    - debug: { msg: "{{ inc_default }} {{ inc_var }} {{ inc_param | default('none') }} {{ ansible_role_names | default([]) | sort }}" }
  post_tasks:
    - debug: { msg: post }
