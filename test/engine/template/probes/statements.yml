vars:
  list: [1, 2, 3]
  dct: { a: 1, b: 2 }
  yes_: true
  users: [{ name: a, age: 3, tags: [x] }, { name: b, age: 1, tags: [] }]
texts: |
  {% for i in list %}{{ i }}{% endfor %}!
  {% for i in list if i > 1 %}{{ i }}{% endfor %}!
  {% for i in list if i > 9 %}{{ i }}{% else %}none{% endfor %}!
  {% for i in [] %}x{% else %}empty{% endfor %}!
  {% for i in list %}{{ loop.index }}{{ loop.index0 }}{{ loop.first }}{{ loop.last }}{{ loop.length }};{% endfor %}!
  {% for i in list %}{{ loop.revindex }}{{ loop.revindex0 }}{{ loop.depth }}{{ loop.depth0 }};{% endfor %}!
  {% for i in list if i > 1 %}{{ loop.index }}/{{ loop.length }};{% endfor %}!
  {% for i in list %}{{ loop.previtem | default('-') }}{{ loop.nextitem | default('-') }};{% endfor %}!
  {% for i in list %}{{ loop.cycle('odd', 'even') }};{% endfor %}!
  {% for i in [1, 1, 2] %}{{ loop.changed(i) }};{% endfor %}!
  {% for i in list %}{% for j in 'ab' %}{{ loop.index }}{{ i }}{{ j }} {% endfor %}{% endfor %}!
  {% for i in list %}{% set outer = loop %}{% for j in 'ab' %}{{ outer.index }}{% endfor %}{% endfor %}!
  {% for k, v in dct.items() %}{{ k }}{{ v }}{% endfor %}!
  {% for k, v in dct | dictsort %}{{ k }}{{ v }}{% endfor %}!
  {% for a, (b, c) in [(1, (2, 3))] %}{{ a }}{{ b }}{{ c }}{% endfor %}!
  {% for a, b in [[1, 2, 3]] %}{{ a }}{% endfor %}!
  {% for i in 5 %}x{% endfor %}!
  {% for i in none %}x{% endfor %}!
  {% for i in 1, 2 %}{{ i }}{% endfor %}!
  {% for x in [1, [2, [3]]] recursive %}{{ loop(x) if x is iterable else x }}{% endfor %}!
  {% for x in [[1], [2]] recursive %}{{ loop.depth }}{% if x is iterable %}{{ loop(x) }}{% endif %}{% endfor %}!
  {% for i in list %}{% if i == 2 %}{% continue %}{% endif %}{{ i }}{% endfor %}!
  {% for i in list %}{% if i == 2 %}{% break %}{% endif %}{{ i }}{% endfor %}!
  {% set x = 1 %}{% for i in list %}{% set x = i %}{% endfor %}{{ x }}!
  {% set x = 1 %}{% if true %}{% set x = 2 %}{% endif %}{{ x }}!
  {% set x = 1 %}{% for i in [1] %}{{ x }}{% set x = 2 %}{{ x }}{% endfor %}{{ x }}!
  {% set ns = namespace(n=0) %}{% for i in list %}{% set ns.n = ns.n + i %}{% endfor %}{{ ns.n }}!
  {% set ns = namespace() %}{% set ns.x = 'v' %}{{ ns.x }}!
  {% set ns = namespace({'a': 1}) %}{{ ns.a }}!
  {% set a, b = 1, 2 %}{{ a }}{{ b }}!
  {% set a = 1, 2 %}{{ a }}!
  {% set x %}block {{ list[0] }}{% endset %}{{ x }}!
  {% set x | upper %}block{% endset %}{{ x }}!
  {% set dct.c = 1 %}!
  {% if list %}yes{% endif %}!
  {% if [] %}a{% elif {} %}b{% elif '' %}c{% elif 0 %}d{% elif none %}e{% else %}f{% endif %}!
  {% if yes_ and not list == [] %}ok{% endif %}!
  {% if 0.0 %}x{% else %}y{% endif %}!
  {% macro m(a, b=2) %}{{ a }}-{{ b }}{% endmacro %}{{ m(1) }} {{ m(1, 3) }} {{ m(b=1, a=0) }}!
  {% macro m() %}{{ varargs }}{{ kwargs }}{% endmacro %}{{ m(1, 2, x=3) }}!
  {% macro m(a) %}{{ a }}{% endmacro %}{{ m(1, 2) }}!
  {% macro m(a) %}{{ a }}{% endmacro %}{{ m(z=2) }}!
  {% macro m() %}[{{ caller() }}]{% endmacro %}{% call m() %}body{% endcall %}!
  {% macro m() %}{{ caller('x', 'y') }}{% endmacro %}{% call(a, b) m() %}{{ a }}{{ b }}{% endcall %}!
  {% macro m(x) %}{% if x > 0 %}{{ x }}{{ m(x - 1) }}{% endif %}{% endmacro %}{{ m(3) }}!
  {% macro m() %}{{ list }}{% endmacro %}{{ m() }}!
  {% set g = 5 %}{% macro m() %}{{ g }}{% endmacro %}{{ m() }}!
  {% macro m(a, b=a) %}{{ b }}{% endmacro %}{{ m(4) }}!
  {% macro m() %} x {% endmacro %}{{ m() | trim }}{{ m() | length }}!
  {% filter upper %}abc{{ list[0] }}{% endfilter %}!
  {% filter replace('a', 'b') | upper %}abc{% endfilter %}!
  {% with x = 1, y = 2 %}{{ x }}{{ y }}{% endwith %}!
  {% with %}{% set x = 9 %}{{ x }}{% endwith %}!
  {% set x = 1 %}{% with x = 2 %}{{ x }}{% endwith %}{{ x }}!
  {% raw %}{{ x }}{% if %}{% endraw %}!
  {% do list.append(4) %}{{ list }}!
  {{ cycler('a', 'b').next() }}!
  {% set c = cycler('a', 'b') %}{{ c.next() }}{{ c.next() }}{{ c.next() }}{{ c.current }}{% set _ = c.reset() %}{{ c.next() }}!
  {% set j = joiner('|') %}{% for i in list %}{{ j() }}{{ i }}{% endfor %}!
  {% block x %}in block{% endblock %}!
  {% if true %}a{% endif %}{% if false %}b{% endif %}c
  a{%- if true %} b {%- endif -%} c
  a {{- ' x ' -}} b
  a {%- for i in list -%} {{ i }} {%- endfor -%} b
  a {#- c -#} b
  {% for u in users | sort(attribute='age') %}{{ u.name }}{% endfor %}!
  {% for g in users | groupby('age') %}{{ g.grouper }}{{ g.list | length }}{% endfor %}!
  {% for g, items in users | groupby('age') %}{{ g }}{{ items[0].name }}{% endfor %}!
  {% for r in list | batch(2) %}{{ r }}{% endfor %}!
  {% for u in users %}{{ u.name }}{% if not loop.last %},{% endif %}{% endfor %}!
  {% for u in users if u.tags %}{{ u.name }}{% endfor %}!
  {% for x in list[1:] %}{{ x }}{% endfor %}!
  {% for i in range(3) %}{{ i }}{% endfor %}!
  {% for i in list | reverse %}{{ i }}{% endfor %}!
  {% if list is defined and list | length > 2 %}big{% endif %}!
  {% endif %}
  {% if true %}
  {% for x list %}{% endfor %}
  {% unknown_tag %}
  {% else %}
  {{ x | }}
  {% set = 1 %}
  {% if %}x{% endif %}
  {% for i in list %}{{ i }}{% endif %}
  {% macro %}{% endmacro %}
  {{ }}
  {%  %}
  {{ 1 }
  {{ {'a': {'b': 1}} }}!
  {{ {'a': 1}}}!
  {{ '}}' }}!
  {{ "{{" }}!
  {% set x = '%}' %}{{ x }}!
files: |
  a{{ 1 }}⏎b⏎
  {% if yes_ %}⏎x⏎{% endif %}⏎y⏎
    {% if yes_ %}⏎  x⏎  {% endif %}⏎y⏎
  {% for i in list %}⏎- {{ i }}⏎{% endfor %}⏎end⏎
  {% for i in list -%}⏎- {{ i }}⏎{% endfor %}⏎
  {%- for i in list %}⏎- {{ i }}⏎{%- endfor %}⏎end
  # {{ yes_ }}⏎{# comment #}⏎x⏎
  {# comment #}⏎{# two #}x⏎
  x {# c #} y⏎
  {{ list }}⏎
  {{ dct }}
  {{ 1 }}
  [1, 2]
  True
  {% set x = 1 %}⏎{{ x }}⏎
  ⏎⏎{{ 1 }}⏎⏎
  {% raw %}⏎{{ x }}⏎{% endraw %}⏎end
  {% raw -%}⏎  x⏎{%- endraw %}⏎end
  a{% if yes_ +%}⏎b{% endif %}⏎c
  a⏎  {%+ if yes_ %}b{% endif %}⏎c
  {% macro m(x) %}⏎  m{{ x }}⏎{% endmacro %}⏎{{ m(1) }}⏎{{ m(2) }}⏎
  {% filter indent(2) %}⏎a⏎b⏎{% endfilter %}⏎
  {{ none }}⏎{{ '' }}⏎
  tab	{{ 1 }}	x⏎
  {{ 'a\nb' }}⏎
  {{ "multi⏎line" }}⏎
  {{ 1⏎+⏎2 }}⏎
  é {{ 'ü' }} ✓⏎
  {% for k, v in dct.items() %}⏎{{ k }}={{ v }}⏎{% endfor %}⏎
  {{ yes_ }} {{ none }} {{ 1.0 }}⏎
  x{%- if yes_ -%}  ⏎  y  ⏎{%- endif -%}⏎z⏎
  {% if yes_ %}{% endif %}⏎⏎after⏎
