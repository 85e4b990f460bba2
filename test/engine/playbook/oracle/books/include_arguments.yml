- hosts: h1:h2
  gather_facts: false
  tasks:
    - include_role: { role: plain, handlers_from: other, tasks_from: notifying }
    - meta: flush_handlers
    - include_role: { name: plain, vars_from: other, defaults_from: other, rolespec_validate: false }
      vars: { plain_given: no number }
    - include_role: { name: plain }
      vars: { plain_given: no number }
      ignore_errors: true
    - include_tasks: { file: parts/said.yml, apply: { when: inventory_hostname == 'h1', tags: [a] } }
    - debug: { msg: "{{ plain_default | default('unseen') }}" }
