# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: "{{ 'a' + 1 }}" }
      ignore_errors: true
    - debug: { msg: "{{ {}.nosuch.deep }}" }
      ignore_errors: true
    - debug: { msg: "{{ [1][5] }}" }
      ignore_errors: true
    - debug: { msg: "{{ 'x' | int('y') + 1 }}" }
      ignore_errors: true
    - debug: { msg: "{{ lookup('file', 'nosuch') }}" }
      ignore_errors: true
    - debug: { msg: "{{ nosuch | mandatory('need it') }}" }
      ignore_errors: true
    - debug: { msg: "{{ lookup('env', 'NOSUCH_X') | default('d', true) }} {{ lookup('pipe', 'echo piped') }}" }
