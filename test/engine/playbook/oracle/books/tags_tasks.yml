# args: --tags a
# args: --tags b,c
# args: --skip-tags a
# args: --tags always
# args: --tags never
# args: --tags untagged
# args: --tags tagged
# args: --tags all --skip-tags b
- hosts: h1
  gather_facts: false
  tags: []
  tasks:
    - debug: { msg: a }
      tags: a
    - debug: { msg: b }
      tags: [b, c]
    - debug: { msg: none }
    - debug: { msg: always }
      tags: always
    - debug: { msg: never }
      tags: [never, a]
    - block:
        - debug: { msg: in block }
        - debug: { msg: in block a }
          tags: a
      tags: c
    - include_tasks: parts/tagged.yml
      tags: a
    - import_tasks: parts/tagged.yml
      tags: b
    - include_role: { name: dep }
      tags: c
    - import_role: { name: dep }
      tags: c
