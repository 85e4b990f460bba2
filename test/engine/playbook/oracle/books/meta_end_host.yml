# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - meta: end_host
      when: inventory_hostname == 'h1'
    - debug: { msg: "left {{ ansible_play_hosts }}" }
    - command: "true"
      notify: h
    - meta: end_host
      when: inventory_hostname == 'h2'
  handlers:
    - name: h
      debug: { msg: handled }
