# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - debug: { msg: "{{ i }} {{ x.n }} {{ ansible_loop.first }} {{ ansible_loop.length }} {{ ansible_loop.revindex }}" }
      loop: [{ n: a }, { n: b }, { n: c }]
      loop_control: { loop_var: x, index_var: i, label: "{{ x.n }}", extended: true }
      register: r
    - debug: { msg: "{{ r.results | map(attribute='x') | map(attribute='n') | list }} {{ r.results | map(attribute='ansible_loop_var') | list }}" }
    - debug: { msg: "{{ ansible_loop.allitems | default('none') }} {{ ansible_loop.nextitem | default('last') }}" }
      loop: [1, 2]
      loop_control: { extended: true, extended_allitems: false }
    - debug: { msg: "{{ item }}" }
      loop: "{{ range(1, 4) | list }}"
      loop_control: { pause: 0 }
