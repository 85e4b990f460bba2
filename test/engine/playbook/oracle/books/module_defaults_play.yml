# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  module_defaults:
    file: { mode: "0640" }
    copy: { mode: "0600", force: false }
    set_fact: { cacheable: false }
  tasks:
    - file: { path: "{{ work }}/{{ inventory_hostname }}", state: touch }
    - copy: { content: a, dest: "{{ work }}/c-{{ inventory_hostname }}" }
    - copy: { content: b, dest: "{{ work }}/c-{{ inventory_hostname }}" }
    - copy: { content: c, dest: "{{ work }}/c-{{ inventory_hostname }}", force: true, mode: "0644" }
    - copy: { content: d, dest: "{{ work }}/d-{{ inventory_hostname }}" }
      module_defaults: { copy: { mode: "0755" } }
