- name: before anything is made
  debug:
    {
      msg: "{{ p0 }} {{ p1 }} {{ p2 }} {{ p3 }} {{ p4 }} {{ p5 }} {{ p6 }} {{ p7 }} {{ p8 }} {{ p9 }} {{ p10 }} {{ p11 }} {{ p12 }} {{ p13 }} {{ p14 }} {{ p15 }} {{ p16 }}",
    }
- name: in a block
  vars:
    p10: block_vars
    p11: block_vars
    p12: block_vars
    p13: block_vars
    p14: block_vars
    p15: block_vars
    p16: block_vars
  block:
    - name: block vars
      debug:
        {
          msg: "{{ p0 }} {{ p1 }} {{ p2 }} {{ p3 }} {{ p4 }} {{ p5 }} {{ p6 }} {{ p7 }} {{ p8 }} {{ p9 }} {{ p10 }} {{ p11 }} {{ p12 }} {{ p13 }} {{ p14 }} {{ p15 }} {{ p16 }}",
        }
    - name: task vars
      debug:
        {
          msg: "{{ p0 }} {{ p1 }} {{ p2 }} {{ p3 }} {{ p4 }} {{ p5 }} {{ p6 }} {{ p7 }} {{ p8 }} {{ p9 }} {{ p10 }} {{ p11 }} {{ p12 }} {{ p13 }} {{ p14 }} {{ p15 }} {{ p16 }}",
        }
      vars:
        p11: task_vars
        p12: task_vars
        p13: task_vars
        p14: task_vars
        p15: task_vars
        p16: task_vars
    - include_vars: "{{ playbook_dir }}/parts/order_included.yml"
    - name: include_vars and task vars
      debug:
        {
          msg: "{{ p0 }} {{ p1 }} {{ p2 }} {{ p3 }} {{ p4 }} {{ p5 }} {{ p6 }} {{ p7 }} {{ p8 }} {{ p9 }} {{ p10 }} {{ p11 }} {{ p12 }} {{ p13 }} {{ p14 }} {{ p15 }} {{ p16 }}",
        }
      vars:
        p11: task_vars
        p12: task_vars
        p13: task_vars
        p14: task_vars
        p15: task_vars
        p16: task_vars
    - set_fact:
        p13: set_fact
        p14: set_fact
        p15: set_fact
        p16: set_fact
    - name: set_fact and task vars
      debug:
        {
          msg: "{{ p0 }} {{ p1 }} {{ p2 }} {{ p3 }} {{ p4 }} {{ p5 }} {{ p6 }} {{ p7 }} {{ p8 }} {{ p9 }} {{ p10 }} {{ p11 }} {{ p12 }} {{ p13 }} {{ p14 }} {{ p15 }} {{ p16 }}",
        }
      vars:
        p11: task_vars
        p12: task_vars
        p13: task_vars
        p14: task_vars
        p15: task_vars
        p16: task_vars
    - include_tasks: said.yml
      vars:
        p15: include_params
        p16: include_params
