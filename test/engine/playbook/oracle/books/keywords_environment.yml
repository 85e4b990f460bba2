- hosts: all
  gather_facts: false
  environment: { A: play, B: play }
  roles:
    - role: printing
      environment: { B: role }
  tasks:
    - block:
        - shell: echo "$A $B $C"
          environment: [{ C: task }, { A: "{{ inventory_hostname }}" }]
          notify: env
      environment: { A: block, B: block }
  handlers:
    - name: env
      shell: echo "$A $B $C"
      environment: { C: handler }
