- hosts: h1
  gather_facts: false
  no_log: true
  tasks:
    - command: "true"
      register: r
      until: r is succeeded
      retries: 2
      delay: 0
    - command: "false"
      register: r
      until: r is succeeded
      retries: 2
      delay: 0
      ignore_errors: true
    - command: "true"
      loop: [a, b]
      register: r
      until: r is succeeded
      retries: 2
      delay: 0
