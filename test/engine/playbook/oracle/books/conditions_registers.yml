# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: "test {{ inventory_hostname }} = h1"
      register: r
      failed_when: false
      changed_when: r.rc != 0
    - debug: { msg: "{{ r is changed }} {{ r is success }} {{ r is failed }} {{ r.rc }} {{ r.failed_when_result }}" }
    - debug: { msg: changed }
      when: r is changed
    - debug: { msg: skipped }
      when: false
      register: s
    - debug: { msg: "{{ s is skipped }} {{ s is not changed }} {{ s.skip_reason }}" }
    - debug: { msg: x }
      when: s is not skipped
