# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  serial: [1, 2]
  tasks:
    - debug: { msg: "{{ ansible_play_batch }} {{ ansible_play_hosts }}" }
    - command: "true"
      notify: h
  handlers:
    - name: h
      debug: { msg: handled }
