- hosts: all
  gather_facts: false
  run_once: true
  vars:
    level: 3
    document: |
      {"level":   {{ level }}, "on": true}
  tasks:
    - copy: { dest: "{{ work }}/content", content: "{{ document }}", mode: "0644" }
    - set_fact: { kept: '[ "a", {{ level }} ]' }
    - lineinfile: { path: "{{ work }}/line", line: "{{ kept }}", create: true, mode: "0644" }
    - shell: printf %s "$VALUE"
      environment: { VALUE: '{"a": {{ level }}}' }
    - command: { argv: [echo, '{"a":{{ level }}}'] }
    - debug: { msg: "{{ (document | from_json).level }} {{ kept }} {{ document.splitlines() }} {{ kept | b64encode }}" }
    - command: "echo --format='{{ '{{' }}.Size{{ '}}' }}'"
