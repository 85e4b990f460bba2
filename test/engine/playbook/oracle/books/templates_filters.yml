# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars:
    users: [{ n: b, g: [x, y], a: 3 }, { n: a, g: [x], a: 1 }]
  tasks:
    - debug: { msg: "{{ users | sort(attribute='n') | map(attribute='n') | join(',') }}" }
    - debug: { msg: "{{ users | selectattr('a', 'gt', 2) | map(attribute='n') | list }} {{ users | rejectattr('n', 'eq', 'a') | list | length }}" }
    - debug: { msg: "{{ users | sum(attribute='a') }} {{ users | map(attribute='g') | flatten | unique | list }}" }
    - debug: { msg: "{{ users | groupby('a') | map('first') | list }} {{ users | items2dict(key_name='n', value_name='a') }}" }
    - debug: { msg: "{{ 'a-b_c' | regex_replace('[-_]', '.') }} {{ 'abc123' | regex_search('[0-9]+') }} {{ 'a1b2' | regex_findall('[0-9]') }}" }
    - debug: { msg: "{{ 'text' | b64encode }} {{ 'dGV4dA==' | b64decode }} {{ 'x' | hash('sha256') }} {{ 'x' | sha1 }} {{ 'x' | md5 }}" }
    - debug: { msg: "{{ '/a/b/c.txt' | basename }} {{ '/a/b/c.txt' | dirname }} {{ 'c.tar.gz' | splitext }}" }
    - debug: { msg: "{{ [3, 1, 2] | max }} {{ [1, 2] | union([2, 3]) }} {{ [1, 2] | difference([2]) }} {{ [1, 2] | intersect([2]) }} {{ [1, 2] | symmetric_difference([2, 3]) }}" }
    - debug: { msg: "{{ {'a': {'b': 1}} | combine({'a': {'c': 2}}, recursive=true) }} {{ [1, [2, [3]]] | flatten(levels=1) }}" }
    - debug: { msg: "{{ 'yes' | bool }} {{ 'x' | ternary('a', 'b') }} {{ none | default('d', true) }} {{ '5' | int }} {{ 5 | string }}" }
    - debug: { msg: "{{ 1234567 | human_readable }} {{ '1K' | human_to_bytes }} {{ 'a b' | quote }} {{ 'a,b' | split(',') }}" }
    - debug: { msg: "{{ '{\"a\": 1}' | from_json }} {{ 'a: [1, 2]' | from_yaml }} {{ {'a': [1]} | to_nice_json }}" }
    - debug: { msg: "{{ {'b': 1, 'a': [x, 2]} | to_nice_yaml }}" }
      vars: { x: 1 }
    - debug: { msg: "{{ ['a', 'b'] | zip([1, 2]) | list }} {{ [1, 2, 3] | batch(2) | list }} {{ 'abc' | reverse }} {{ [1, 2, 3] | random(seed=1) is number }}" }
    - debug: { msg: "{{ 'a' | comment }} {{ 'title case' | title }} {{ ' x ' | trim }} {{ 'abc' | truncate(2, true, '') }} {{ 'w x y' | wordcount }}" }
    - debug: { msg: "{{ ['x', 'y'] | map('regex_replace', '^', 'p-') | list }} {{ [0, 1, ''] | select | list }} {{ 'A' in 'ABC' }}" }
