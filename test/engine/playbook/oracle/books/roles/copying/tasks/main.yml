- copy: { dest: "{{ work }}/{{ copied }}", content: x }
  register: made
- debug: { msg: "{{ made is changed }}" }
