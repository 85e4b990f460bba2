- name: fails
  fail: { msg: in the role }
- debug: { msg: never }
