- hosts: all
  gather_facts: false
  tasks:
    - name: include
      include_role: { name: inc }
      vars: { inc_param: given }
    - debug: { msg: "after {{ inc_default | default('unseen') }} {{ inc_var | default('unseen') }}" }
    - name: include other
      include_role: { name: inc, tasks_from: other, vars_from: othervars, defaults_from: more.yml }
    - name: in a loop
      include_role: { name: inc, tasks_from: other.yml }
      loop: [a, b]
    - name: only some
      include_role: { name: inc }
      when: inventory_hostname == 'h1'
    - meta: flush_handlers
    - name: for all to see
      include_role: { name: inc, public: true, apply: { tags: [x], when: inventory_hostname != 'h1' } }
    - debug: { msg: "after {{ inc_default | default('unseen') }} {{ inc_var | default('unseen') }}" }
    - name: a name that is a template
      include_role: { name: "{{ which }}" }
      vars: { which: dep }
    - name: not twice
      include_role: { name: dep, allow_duplicates: false }
    - name: no such
      include_role: { name: nosuch }
      ignore_errors: true
      when: false
    - name: rescued
      block:
        - include_role: { name: spec }
          vars: { port: x }
      rescue:
        - debug: { msg: "rescued {{ ansible_failed_task.name }}" }
