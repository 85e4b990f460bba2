- hosts: all
  gather_facts: false
  module_defaults:
    debug: { msg: from the play }
    command: { chdir: /tmp }
  tasks:
    - debug:
    - debug: { msg: own }
    - command: pwd
      register: r
    - debug: { var: r.stdout }
    - block:
        - debug:
        - command: pwd
          register: r
        - debug: { var: r.stdout }
        - debug:
          module_defaults: { ansible.builtin.debug: { msg: "from the task {{ inventory_hostname }}" } }
      module_defaults:
        ansible.builtin.debug: { msg: from the block }
        command: {}
    - command:
        cmd: pwd
        chdir: /
      register: r
    - debug: { var: r.stdout }
    - include_role: { name: inc }
