- hosts: h3
  gather_facts: false
  environment: { P: "{{ 1 }}" }
  vars: { environment: of the play, role_names: of the play }
  roles: [web]
  tasks:
    - &names
      name: roles
      debug: { msg: "{{ role_names | sort }} {{ ansible_role_names | sort }} {{ ansible_play_role_names | sort }} {{ ansible_dependent_role_names | sort }}" }
    - { import_role: { name: base } }
    - { include_role: { name: plain } }
    - *names
    - block:
        - { name: environments, debug: { msg: "{{ environment }}" }, environment: [{ T: t }, { T2: t2 }] }
      environment: { B: "{{ inventory_hostname }}" }
    - { name: of the task, debug: { msg: "{{ environment }}" }, vars: { environment: of the task } }
    - { name: of a host, debug: { msg: "{{ hostvars.h3.environment | default('none') }}" } }
    - { name: settings, debug: { msg: "{{ ansible_config_file is string }} {{ hostvars.h3.ansible_config_file == ansible_config_file }}" } }

- hosts: h3
  gather_facts: false
  tasks:
    - { name: nothing, debug: { msg: "{{ environment }} {{ role_names }}" } }
