# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - command: "echo {{ item }}"
      loop: [a, b, c]
      register: r
      failed_when: item == 'b'
      changed_when: item == 'c'
      ignore_errors: true
    - debug: { msg: "{{ r.results | map(attribute='failed') | list }} {{ r.results | map(attribute='changed') | list }} {{ r.failed }} {{ r.changed }}" }
