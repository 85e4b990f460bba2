- hosts: h1:h2
  gather_facts: false
  tasks:
    - command: "true"
      notify: [args, action, mapping, local]
  handlers:
    - name: args
      command:
      args: { cmd: echo args }
    - name: action
      action: command echo action
    - name: mapping
      action: { module: debug, msg: "{{ inventory_hostname }}" }
    - name: local
      local_action: command echo "{{ inventory_hostname }}"
