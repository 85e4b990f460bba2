- hosts: all
  gather_facts: false
  roles:
    - { role: plain, throttle: 1 }
  tasks:
    - block:
        - command: "mkdir {{ work }}/lock"
        - command: "rmdir {{ work }}/lock"
          throttle: 2
          run_once: true
      throttle: 1
      ignore_errors: true
    - shell: "mkdir {{ work }}/alone && rmdir {{ work }}/alone"
      throttle: 1
      notify: alone
  handlers:
    - name: alone
      shell: "mkdir {{ work }}/alone && rmdir {{ work }}/alone"
      throttle: 1
