# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: true
  gather_subset: ["!all", "min"]
  tasks:
    - debug: { msg: "{{ ansible_system }} {{ ansible_facts.system }} {{ ansible_facts['os_family'] }} {{ ansible_user_id }}" }
    - debug: { msg: "{{ ansible_python_version is defined }} {{ ansible_facts.distribution }}" }
    - setup: { gather_subset: ["!all"] }
      register: r
    - debug: { msg: "{{ r.ansible_facts.ansible_system }} {{ r.changed }}" }
    - setup: { filter: ansible_distribution* }
      register: r
    - debug: { msg: "{{ r.ansible_facts.keys() | select('match', 'ansible_distribution') | list | length > 2 }}" }
