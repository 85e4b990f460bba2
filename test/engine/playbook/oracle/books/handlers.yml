- hosts: web
  gather_facts: false
  handlers:
    - name: one
      debug: { msg: one }
      changed_when: true
      notify: two
    - name: two
      debug: { msg: "two {{ layer }}" }
    - name: three
      listen: [both, other]
      debug: { msg: three }
    - name: four
      listen: both
      debug: { msg: four }
      when: inventory_hostname == 'h1'
  tasks:
    - name: notifies four then one
      command: "true"
      notify: [both, one]
    - name: unchanged does not notify
      command: "true"
      changed_when: false
      notify: two
    - name: flush
      meta: flush_handlers
    - name: after flush
      command: "true"
      notify: two
    - name: notified before failing
      command: "{{ 'false' if inventory_hostname == 'h2' else 'true' }}"
      notify: one
    - name: h1 goes on
      debug: { msg: on }
