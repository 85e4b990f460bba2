- hosts: h1
  gather_facts: false
  vars: { yes_text: "yes", empty_list: [], number: 5, nothing: null }
  tasks:
    - { name: list is and, debug: { msg: x }, when: [true, number == 5, "'a' in 'abc'"] }
    - { name: one false, debug: { msg: x }, when: [true, number == 6] }
    - { name: not defined, debug: { msg: x }, when: nowhere is not defined }
    - { name: bool filter, debug: { msg: x }, when: yes_text | bool }
    - { name: not empty, debug: { msg: x }, when: not empty_list }
    - { name: null is none, debug: { msg: x }, when: nothing is none }
    - { name: undefined is an error, debug: { msg: x }, when: nowhere == 1, ignore_errors: true }
    - { name: braces around, debug: { msg: x }, when: "number > 4 and number < 6" }
    - name: failed_when on a good command
      command: echo bad
      register: r
      failed_when: "'bad' in r.stdout"
      ignore_errors: true
    - name: failed_when false on a bad command
      command: "false"
      register: r
      failed_when: false
    - { name: rc stays, debug: { msg: "{{ r.rc }} {{ r.failed }} {{ r is failed }}" } }
    - name: changed_when list
      command: echo x
      register: r
      changed_when: ["r.rc == 0", "r.stdout == 'y'"]
    - { name: is changed, debug: { msg: "{{ r is changed }} {{ r is succeeded }}" } }
    - name: skipped registers
      command: "true"
      when: false
      register: s
    - { name: is skipped, debug: { msg: "{{ s is skipped }} {{ s.changed }}" } }
    - name: ignored failure
      fail: { msg: ignored }
      ignore_errors: true
    - name: assert fails
      assert: { that: [number == 5, number == 4], fail_msg: "no {{ number }}" }
      ignore_errors: true
    - name: assert works
      assert: { that: number == 5, quiet: true }
    - name: creates that is there
      command: "false"
      args: { creates: / }
    - name: shell with pipes
      shell: "echo a b | tr a-z A-Z; exit 0"
      register: sh
    - { name: shell said, debug: { msg: "{{ sh.stdout }} {{ sh.stdout_lines | length }}" } }
    - name: environment
      shell: echo $COLOUR $SHAPE
      environment: { COLOUR: "{{ number }}", SHAPE: round }
      register: env
    - { name: environment said, debug: { msg: "{{ env.stdout }}" } }
