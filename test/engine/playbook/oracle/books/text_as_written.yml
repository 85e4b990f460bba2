- hosts: h1
  gather_facts: false
  vars: { a: 1, text: '{"k":  {{ a }}}' }
  tasks:
    - debug: { msg: "={{ text + '!' }} {{ '>' + text }} {{ text[1:4] }}" }
    - copy: { dest: "{{ work }}/a.ini", content: "[s]\nbase=/x\npath=%(base)s/100%%\n" }
    - debug:
        msg:
          - "{{ lookup('ini', 'path', section='s', file=work ~ '/a.ini') }}"
          - "{{ lookup('ini', 'path', section='s', file=work ~ '/a.ini', interpolation=false) }}"
    - shell: echo '$ANSIBLE_VAULT;1.1;AES256' > {{ work }}/sealed
    - debug: { msg: "{{ [(work ~ '/sealed') is vaulted_file, (work ~ '/a.ini') is vaulted_file] }}" }
