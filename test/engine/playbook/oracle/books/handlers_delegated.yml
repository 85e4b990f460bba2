# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "true"
      notify: [there]
  handlers:
    - name: there
      debug: { msg: "for {{ inventory_hostname }}" }
      delegate_to: h1
