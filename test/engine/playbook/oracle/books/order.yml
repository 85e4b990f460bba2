- hosts: o1
  gather_facts: false
  vars:
    p7: play_vars
    p8: play_vars
    p9: play_vars
    p10: play_vars
    p11: play_vars
    p12: play_vars
    p13: play_vars
    p14: play_vars
    p15: play_vars
    p16: play_vars
  vars_files: [parts/order_file.yml]
  roles:
    - role: order
      p14: role_params
      p15: role_params
      p16: role_params
  tasks:
    - name: after the role
      debug:
        {
          msg: "{{ p0 }} {{ p1 }} {{ p2 }} {{ p3 }} {{ p4 }} {{ p5 }} {{ p6 }} {{ p7 }} {{ p8 }} {{ p9 }} {{ p10 }} {{ p11 }} {{ p12 }} {{ p13 }} {{ p14 }} {{ p15 }}",
        }
