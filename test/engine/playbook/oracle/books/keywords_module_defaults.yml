- hosts: all
  gather_facts: false
  module_defaults:
    debug: { msg: of the play }
  roles:
    - role: saying
      module_defaults: { debug: { msg: of the role } }
  tasks:
    - debug:
    - block:
        - debug:
        - debug: { msg: own }
        - ansible.builtin.debug:
          module_defaults: { debug: { msg: of the task } }
      module_defaults:
        ansible.builtin.debug: { msg: of the block }
    - command: "true"
      notify: [say, play]
  handlers:
    - name: say
      debug:
      module_defaults: { debug: { msg: of the handler } }
    - name: play
      debug:
