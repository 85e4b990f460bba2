# args: -f 5
# args: -t one
- hosts: h1:h2
  gather_facts: false
  tasks:
    - import_tasks: { file: parts/said.yml }
      tags: one
    - import_tasks:
      args: { file: parts/said.yml }
    - import_role:
        role: plain
        handlers_from: other
        vars_from: other
        defaults_from: other.yml
        tasks_from: notifying
    - import_role: { name: plain, vars_from: other, rolespec_validate: false }
      vars: { plain_given: no number }
    - import_role: { name: plain, allow_duplicates: false }
      tags: one
    - debug: { msg: "{{ plain_default }} {{ plain_var }}" }
