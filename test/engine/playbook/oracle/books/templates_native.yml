# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars: { n: 5, s: "5", l: "[1, 2]", d: { a: 1 } }
  tasks:
    - debug: { msg: "{{ n }}" }
    - debug: { msg: "{{ n + 1 }} {{ s + '1' }} {{ s | int + 1 }}" }
    - debug: { msg: "{{ d }}" }
    - debug: { msg: "{{ d | to_json }}" }
    - debug: { msg: "{{ [n, s, true, none] }}" }
    - debug: { msg: "{{ (n / 2) }} {{ n // 2 }} {{ n % 2 }} {{ 2 ** 3 }}" }
    - debug: { msg: "{{ true }} {{ 1.0 }} {{ 'x' * 3 }}" }
    - set_fact: { made: "{{ d | combine({'b': 2}) }}" }
    - debug: { msg: "{{ made.b }} {{ made | type_debug }}" }
