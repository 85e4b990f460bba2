- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: "before {{ inc_default | default('unseen') }}" }
    - name: import
      import_role: { name: inc }
      vars: { inc_param: given }
      tags: one
    - debug: { msg: "after {{ inc_default | default('unseen') }} {{ inc_var | default('unseen') }}" }
    - import_role: { name: inc, tasks_from: other }
      when: inventory_hostname == 'h1'
      tags: two
    - command: "true"
      notify: inc handler
      tags: one
  handlers:
    - name: own
      debug: { msg: own }
