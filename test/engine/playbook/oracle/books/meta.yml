- hosts: all
  gather_facts: false
  tasks:
    - name: h1 ends
      meta: end_host
      when: inventory_hostname == 'h1'
    - { name: others, debug: { msg: x } }
    - name: fails
      fail: { msg: x }
      when: inventory_hostname == 'h2'
    - meta: clear_host_errors
    - { name: after clearing, debug: { msg: x } }
    - name: end
      meta: end_play
      when: inventory_hostname == 'h3'
    - { name: not reached, debug: { msg: x } }
- hosts: all
  gather_facts: false
  tasks:
    - { name: the next play, debug: { msg: x } }
