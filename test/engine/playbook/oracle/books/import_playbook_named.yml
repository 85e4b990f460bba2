# args: -f 5
# args: -t x
- name: the first
  import_playbook: parts/book.yml
  vars: { given: one }
- name: the second
  ansible.builtin.import_playbook: parts/book.yml
  vars: { given: two }
  tags: [x]
