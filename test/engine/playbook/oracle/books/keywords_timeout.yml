- hosts: h1
  gather_facts: false
  timeout: 1
  tasks:
    - command: sleep 5
      ignore_errors: true
    - command: sleep 1.5
      timeout: 30
    - block:
        - command: sleep 1.5
        - command: sleep 5
          timeout: 1
          ignore_errors: true
      timeout: 30
- hosts: h1
  gather_facts: false
  roles:
    - { role: sleeping, timeout: 1, ignore_errors: true }
  tasks:
    - command: "true"
      notify: late
  handlers:
    - name: late
      command: sleep 5
      timeout: 1
      ignore_errors: true
