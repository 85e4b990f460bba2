# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "echo {{ item }}"
      loop: [a, b, c]
      when: item != 'b'
      register: r
    - debug: { msg: "{{ r.results | map(attribute='stdout', default='-') | list }} {{ r.results | map(attribute='skipped', default=false) | list }} {{ r.changed }} {{ r.skipped | default('no') }}" }
    - command: "echo {{ item }}"
      loop: [a]
      when: false
      register: r
    - debug: { msg: "{{ r.skipped }} {{ r.changed }} {{ r is skipped }}" }
    - debug: { msg: "never" }
      loop: []
      register: r
    - debug: { msg: "{{ r.results }} {{ r is skipped }} {{ r.changed }}" }
    - command: "test {{ item }} = b"
      loop: [a, b]
      register: r
      ignore_errors: true
    - debug: { msg: "{{ r is failed }} {{ r.results | map(attribute='rc') | list }} {{ r.msg }}" }
