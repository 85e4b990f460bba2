# args: -f 5
# args: --diff
- import_playbook: parts/book.yml
  vars: { given: one }
- import_playbook: parts/book.yml
  vars: { given: two }
  when: inventory_hostname != 'h1'
  tags: [x]
