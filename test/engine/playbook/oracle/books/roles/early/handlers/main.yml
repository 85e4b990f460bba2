- name: early steps
  include_tasks: steps.yml
- name: "{{ never_defined }}"
  fail: {}
