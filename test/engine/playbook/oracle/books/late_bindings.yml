# args: --tags chosen,all
- hosts: "{{ target }}"
  gather_facts: "{{ wanted }}"
  serial: 1
  vars:
    target: all
    wanted: false
    label: chosen
    partly: { fine: 1, broken: "{{ never_defined }}" }
    arguments: { msg: from a dict }
    candidates: ["{{ never_defined }}.yml", inventory.yml]
  tasks:
    - include_role: { name: early }
    - debug: { msg: "{{ play_hosts }} {{ partly.fine }}" }
      tags: [never, "{{ label }}"]
    - debug:
      args: "{{ arguments }}"
    - set_fact: { found: "{{ item | basename }}" }
      with_first_found: ["{{ never_defined }}.yml", inventory.yml]
    - debug: { msg: "{{ found }}" }
      when: "found == '{{ candidates[1] }}'"
    - debug: { msg: "{{ playbook_dir is directory }} {{ '/nowhere' is exists }} {{ '/bin/../nowhere' | realpath | basename }}" }
