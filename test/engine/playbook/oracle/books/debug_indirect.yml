- hosts: h1
  gather_facts: false
  vars: {colour: green, which: colour}
  tasks:
    - debug: {var: "{{ which }}"}
    - debug: {var: "{{ omit }}"}
    - debug:
      args: "{{ omit }}"
    - command: echo colour
      register: said
    - name: an expression from a host is refused
      debug: "{{ {'var': said.stdout} }}"
      ignore_errors: true
