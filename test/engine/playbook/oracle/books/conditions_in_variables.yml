- hosts: h1
  gather_facts: false
  vars:
    memory: 4
    large: memory > 64
    small: memory < 64
    rules: [memory > 1, memory > 64]
  tasks:
    - name: a false rule skips
      debug: {msg: large}
      when: "{{ large }}"
    - name: a true rule runs
      debug: {msg: small}
      when: "{{ small }}"
    - name: a false rule fails
      assert: {that: "{{ large }}"}
      ignore_errors: true
    - name: each rule of a list counts
      assert: {that: "{{ rules }}"}
      ignore_errors: true
    - name: rules in a loop
      assert: {that: "{{ item }}"}
      loop: "{{ rules }}"
      ignore_errors: true
    - set_fact: {chosen: "{{ large }}"}
    - name: a rule that set_fact has kept
      debug: {msg: large}
      when: "{{ chosen }}"
    - command: echo memory > 1
      register: said
    - name: a rule from a host is refused, although the author has written the same text
      debug: {msg: evaluated}
      when: "{{ said.stdout }}"
      ignore_errors: true
    - name: also as the arguments of assert
      assert: "{{ {'that': said.stdout} }}"
      ignore_errors: true
    - name: a rule that was put together is refused
      assert: {that: "{{ 'memory > ' ~ 2 }}"}
      ignore_errors: true
    - name: a rule that is marked as unsafe is refused
      assert: {that: "{{ marked }}"}
      vars: {marked: !unsafe memory > 3}
      ignore_errors: true
