- name: extra
  command: echo extra
  register: extra
- name: extra said
  debug: { var: extra.stdout }
