# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars: { l: [1, 2, 3] }
  tasks:
    - debug: { msg: "{% for x in l if x > 1 %}{{ loop.index }}:{{ x }} {% else %}none{% endfor %}" }
    - debug: { msg: "{% set a = 1 %}{% if a == 1 %}one{% elif a == 2 %}two{% else %}more{% endif %}" }
    - debug: { msg: "{% macro m(x, y=2) %}{{ x }}-{{ y }}{% endmacro %}{{ m(1) }} {{ m(1, y=3) }}" }
    - debug: { msg: "{% set ns = namespace(n=0) %}{% for x in l %}{% set ns.n = ns.n + x %}{% endfor %}n={{ ns.n }}" }
    - debug: { msg: "{%- for x in l -%} {{ x }} {%- endfor -%} end" }
    - debug: { msg: "{% raw %}{{ x }}{% endraw %} {# gone #}" }
    - debug: { msg: "{{ l[0] }} {{ l[-1] }} {{ l[1:] }} {{ l.1 }} {{ 'abc'[::-1] }}" }
    - debug: { msg: "{{ 'a' if l else 'b' }} {{ (l | length > 5) | ternary(1, 0) }} {{ 'x' ~ 1 ~ none }}" }
    - debug: { msg: "{% filter upper %}text{% endfilter %} {% with a = 2 %}{{ a }}{% endwith %}" }
