- hosts: all
  gather_facts: false
  tasks:
    - name: outer
      block:
        - name: fails on h2
          command: "{{ 'false' if inventory_hostname == 'h2' else 'true' }}"
          changed_when: false
        - name: only the well
          debug: { msg: well }
      rescue:
        - name: rescued
          debug: { msg: "{{ ansible_failed_task.name }} {{ ansible_failed_result.rc }}" }
      always:
        - name: always
          debug: { msg: always }
    - name: nested
      block:
        - block:
            - name: inner fails
              fail: { msg: no }
              when: inventory_hostname == 'h3'
          always:
            - name: inner always
              debug: { msg: inner }
      rescue:
        - name: outer rescue
          fail: { msg: again }
      always:
        - name: outer always
          debug: { msg: outer }
    - name: who is left
      debug: { msg: "{{ ansible_play_hosts }}" }
- hosts: all
  gather_facts: false
  tasks:
    - name: next play
      debug: { msg: "{{ inventory_hostname }}" }
