- hosts: all
  gather_facts: false
  strategy: free
  tasks:
    - debug: { msg: "{{ inventory_hostname }}" }
    - command: "true"
      notify: handler
    - command: "false"
      when: inventory_hostname == 'h1'
    - block:
        - command: "false"
      rescue:
        - debug: { msg: rescued }
      always:
        - debug: { msg: always }
    - include_tasks: parts/said.yml
    - debug: { msg: end }
  handlers:
    - name: handler
      debug: { msg: handled }
- hosts: all
  gather_facts: false
  strategy: host_pinned
  tasks:
    - debug: { msg: pinned }
    - command: "true"
