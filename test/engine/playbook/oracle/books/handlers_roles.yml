# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  roles: [inc]
  tasks:
    - command: "true"
      notify: "inc : second"
  handlers:
    - name: inc handler
      debug: { msg: the play's }
