# end_play is for the batches that follow too, end_batch is not.
# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: false
  serial: 2
  tasks:
    - command: "echo {{ inventory_hostname }}"
      notify: told
    - meta: end_batch
      when: inventory_hostname == 'h1'
    - debug: { msg: "after {{ inventory_hostname }}" }
  handlers:
    - name: told
      debug: { msg: told }
- hosts: all
  gather_facts: false
  serial: 1
  tasks:
    - meta: end_play
      when: inventory_hostname == 'h2'
    - debug: { msg: "on {{ inventory_hostname }}" }
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: the next play }
