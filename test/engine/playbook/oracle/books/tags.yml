- hosts: h1
  gather_facts: false
  tags: []
  tasks:
    - { name: one, debug: { msg: 1 }, tags: one }
    - { name: two, debug: { msg: 2 }, tags: [two, both] }
    - { name: none, debug: { msg: 0 } }
    - { name: always, debug: { msg: a }, tags: always }
    - { name: never, debug: { msg: n }, tags: [never, one] }
    - name: block
      tags: both
      block:
        - { name: in block, debug: { msg: b } }
    - import_tasks: parts/tagged.yml
      tags: one
    - include_tasks: parts/tagged.yml
      tags: one
