vars:
  one: 1
  list: [1, 2]
  dct: { a: 1, b: { c: null } }
values: |
  foo
  foo.bar
  foo.bar.baz
  foo['bar']
  foo[0]
  foo()
  foo.bar()
  foo | default('D')
  foo.bar | default('D')
  foo.bar.baz | default('D')
  foo['a']['b'] | default('D')
  dct.zz | default('D')
  dct.zz.yy | default('D')
  dct['zz'] | d('D')
  list[9] | default('D')
  list.9 | default('D')
  dct.b.c | default('D')
  dct.b.c.d | default('D')
  dct.b.c | default('D', true)
  '' | default('D')
  '' | default('D', true)
  [] | default('D', true)
  0 | default('D', boolean=true)
  none | default('D')
  false | default('D', True)
  foo | default(bar)
  foo | default(bar) | default(3)
  foo | default
  foo | default(none)
  foo is defined
  foo is not defined
  foo is undefined
  foo.bar is defined
  foo.bar.baz is undefined
  dct.zz is defined
  dct.zz.yy is defined
  dct.a is defined
  dct.a.b is defined
  list[5] is defined
  list[0] is defined
  (foo | default(1)) + 1
  foo + 1
  1 + foo
  foo == 1
  1 == foo
  foo == foo
  foo != 1
  foo < 1
  foo in [1]
  1 in foo
  foo in []
  'a' in foo
  not foo
  foo and 1
  foo or 1
  1 and foo
  1 or foo
  0 or foo
  foo if true else 1
  1 if foo else 2
  1 if foo is defined else 2
  [foo]
  [1, foo] | length
  [foo] | first | default('x')
  {'a': foo}
  {'a': foo}.b | default(2)
  (foo,)
  foo ~ 'x'
  'x' ~ foo
  -foo
  foo | string
  foo | length
  foo | list
  foo | int
  foo | float
  foo | lower
  foo | upper
  foo | join(',')
  foo | bool
  foo | first
  foo | map('int') | list
  foo | to_json
  foo | b64encode
  foo | ternary('a', 'b')
  foo | combine({})
  {} | combine(foo)
  foo | type_debug
  foo | mandatory
  one | mandatory
  [foo] | join(',')
  [1, foo] | sum
  foo | regex_replace('a', 'b')
  'a' | regex_replace(foo, 'b')
  foo | replace('a', 'b')
  foo | quote
  foo | dict2items
  foo | unique
  foo | sort
  foo | flatten
  [[1], foo] | flatten
  foo | union([1])
  [1] | union(foo)
  foo | difference([1])
  foo is none
  foo is string
  foo is number
  foo is mapping
  foo is sequence
  foo is iterable
  foo is boolean
  foo is integer
  foo is float
  foo is callable
  foo is sameas none
  foo is odd
  foo is divisibleby 2
  foo is in [1]
  foo is eq 1
  foo is match('a')
  foo is search('a')
  foo is version('1', '>')
  foo is truthy
  foo is falsy
  foo is failed
  foo is changed
  foo is skipped
  foo is subset([1])
  foo is contains(1)
  foo[1:]
  foo.items()
  foo.split(',')
  dct.b.c.d
  dct.zz
  dct.zz()
  one.foo
  one.foo.bar | default(4)
  list.foo
  list.foo | default(5)
  none.foo | default(6)
  'abc'.foo | default(7)
  'abc'.foo
  range(foo) | list
  dict(a=foo)
  dict(a=foo).a | default(8)
  [foo, 1] | select('defined') | list
  [foo, 1] | reject('undefined') | list
  [dct, {'a': 2}] | map(attribute='a') | list
  [dct, {'x': 2}] | map(attribute='a') | list
  [dct, {'x': 2}] | map(attribute='a', default=9) | list
  [dct, {'x': 2}] | selectattr('a', 'defined') | list
  [dct, {'x': 2}] | selectattr('a') | list
  [dct, {'x': 2}] | rejectattr('x', 'undefined') | list
  lookup('vars', 'foo')
  lookup('vars', 'foo', default='D')
  lookup('vars', 'one')
  q('vars', 'one')
  [] | first
  [] | first | default('none')
  [] | last
  [] | min
  [] | max
  (1 if false) | default('inline')
  1 if false
  1 if false is defined
  hostvars['x'] is defined
  foo is defined and foo.bar == 1
  foo is not defined or foo == 1
  foo | default([]) | length
  (foo | default({})).bar | default('deep')
  foo.bar | default({}) | combine({'a': 1})
texts: |
  {{ foo }}
  x{{ foo }}
  {{ [foo] }}
  {{ {'a': [foo]} }}
  {% if foo %}x{% endif %}
  {% if foo is defined %}x{% else %}y{% endif %}
  {% for x in foo %}x{% endfor %}
  {% for x in foo | default([]) %}x{% endfor %}
  {% set a = foo %}ok
  {% set a = foo %}{{ a }}
  {% set a = foo %}{{ a is defined }}
  {% if 0 %}{{ foo }}{% endif %}ok
  {% macro m(a) %}{{ a }}{% endmacro %}{{ m() }}
  {% macro m(a) %}{{ a | default('d') }}{% endmacro %}{{ m() }}
  {% macro m(a) %}{{ a }}{% endmacro %}{{ m(foo) }}
  {% macro m(a) %}{{ a | default('d') }}{% endmacro %}{{ m(foo) }}
  {% for a, b in [[1]] %}{{ a }}{% endfor %}
  {% for a in [1] %}{{ b }}{% endfor %}
  {% for a in [1] %}{% endfor %}{{ a }}
  {% with q = foo %}x{% endwith %}
  {{ foo if 0 else 'k' }}
  {{ 'a' ~ foo }}
