- hosts: all
  gather_facts: false
  tasks:
    - pause: { seconds: 0 }
      register: r
    - debug: { msg: "{{ r.rc }} {{ r.user_input | default('') }} {{ r.echo }} {{ r.changed }}" }
    - set_stats: { data: { n: 1, l: [a] } }
      register: r
    - debug: { msg: "{{ r.changed }}" }
    - set_stats: { data: { n: 2 }, per_host: true }
