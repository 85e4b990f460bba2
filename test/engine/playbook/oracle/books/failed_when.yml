# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - command: echo hello
      register: r
      failed_when: "'hell' in r.stdout"
      ignore_errors: true
    - debug: { msg: "{{ r.failed }} {{ r.failed_when_result }} {{ r is failed }}" }
    - command: echo hello
      register: r
      failed_when: [r.rc == 0, r.stdout == 'x']
    - command: "false"
      register: r
      failed_when: r.rc > 1
    - debug: { msg: "{{ r.rc }} {{ r.failed }} {{ r.changed }}" }
    - command: echo x
      changed_when: false
      register: r
    - debug: { msg: "{{ r.changed }}" }
    - command: echo x
      changed_when: [true, "'x' in r.stdout"]
      register: r
    - debug: { msg: "{{ r.changed }}" }
    - command: echo hello
      failed_when: inventory_hostname == 'h2'
    - debug: { msg: "left {{ ansible_play_hosts }}" }
