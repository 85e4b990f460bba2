- hosts: h1:h2
  gather_facts: false
  tasks:
    - command: "true"
      notify: [looped, more]
  handlers:
    - name: looped
      debug: { msg: "{{ thing }} {{ at }} {{ ansible_loop.last }}" }
      loop: [a, b]
      loop_control: { loop_var: thing, index_var: at, extended: true, label: "{{ thing }}" }
    - name: more
      command: "echo {{ item }}"
      with_items: [1, 2]
      when: item > 1
