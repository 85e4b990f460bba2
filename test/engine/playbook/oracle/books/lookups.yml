- hosts: h1
  gather_facts: false
  vars: { name: other, other: value }
  tasks:
    - debug: { msg: "{{ lookup('vars', name) }} {{ lookup('vars', 'nosuch', default='d') }}" }
    - debug: { msg: "{{ query('fileglob', 'parts/*.yml') | map('basename') | sort | list }}" }
    - debug: { msg: "{{ lookup('first_found', ['nosuch', 'parts/said.yml']) | basename }}" }
    - debug: { msg: "{{ lookup('sequence', 'start=1 end=3') }} {{ query('sequence', 'count=3 stride=2') }}" }
    - debug: { msg: "{{ lookup('dict', {'a': 1}) }} {{ query('items', [1, [2]]) }} {{ query('nested', [1], [2, 3]) }}" }
    - debug: { msg: "{{ lookup('lines', 'printf \"a\\nb\"', wantlist=true) }} {{ query('inventory_hostnames', 'web') }}" }
    - copy: { content: "k,v\na,v1\n", dest: "{{ work }}/c.csv" }
    - debug: { msg: "{{ lookup('csvfile', 'a', file=work + '/c.csv', delimiter=',') }}" }
    - copy: { content: "[s]\no=v\n", dest: "{{ work }}/c.ini" }
    - debug: { msg: "{{ lookup('ini', 'o', section='s', file=work + '/c.ini') }}" }
    - debug: { msg: "{{ lookup('password', work + '/p length=8 chars=digits') | length }} {{ lookup('file', work + '/p') | length }}" }
    - file: { path: "{{ work }}/p", state: absent }
