vars: &vars
  one: 1
  half: 0.5
  text: hello
  empty: ""
  list: [3, 1, 2]
  dct: { a: 1, b: { c: [10, 20] }, items: own }
  nothing: null
  yes_: true
  big: 9007199254740993
values: |
  1 + 1
  1 - 2
  3 * 4
  6 / 2
  7 / 2
  7 // 2
  -7 // 2
  7 % 3
  -7 % 3
  7 % -3
  7.5 % 2
  -7.5 // 2
  2 ** 10
  2 ** -1
  2 ** 0.5
  2 ** 3 ** 2
  -2 ** 2
  2 ** 100
  big + 1
  big * big
  10 ** 20 // 3
  -(10 ** 20) % 7
  1 / 0
  1 // 0
  1 % 0
  0.0 ** -1
  1 + 1.0
  0.1 + 0.2
  1e3
  1.5e-7
  1_000
  0x1f
  0b101
  0o17
  1e16
  1e15
  123456789012345680.0
  0.0001
  0.00001
  -0.0
  1.0
  100000.0 * 10
  true + true
  true + 1
  true * 'ab'
  'ab' * 3
  3 * 'ab'
  'ab' * 0
  'ab' * -1
  [1, 2] * 2
  (1, 2) * 2
  [1] + [2]
  (1,) + (2,)
  [1] + (2,)
  'a' + 'b'
  'a' + 1
  1 + 'a'
  [1] + 1
  none + 1
  dct + dct
  'a' - 'b'
  1 ~ 2
  'a' ~ none ~ true ~ 1.0
  [1, 'a'] ~ {'b': none}
  1 + 2 ~ 3
  1 ~ 2 + 3
  2 * 3 ~ 4
  -one
  +one
  -'a'
  - - 1
  not 1
  not ''
  not not []
  1 == 1.0
  1 == true
  '1' == 1
  '' == false
  none == false
  none == 0
  [1] == [1.0]
  [1] == (1,)
  (1, 2) == (1, 2)
  {'a': 1} == {'a': 1.0}
  {'a': 1, 'b': 2} == {'b': 2, 'a': 1}
  {} == []
  'a' != 'b'
  1 < 2 < 3
  1 < 3 < 2
  3 > 2 >= 2
  'a' < 'b'
  'B' < 'a'
  'a' < 1
  none < 1
  [1, 2] < [1, 3]
  [1] < [1, 0]
  (1, 2) > (1,)
  {} < {}
  1 in [1, 2]
  1.0 in [1, 2]
  true in [1]
  'a' in 'cat'
  1 in 'a1'
  'a' in {'a': 1}
  'z' in dct
  [1] in [[1], 2]
  {'a': 1} in [{'a': 1}]
  1 not in [1]
  not 1 in [1]
  1 in 5
  1 in [1] == true
  1 and 2
  0 and 2
  0 or 'x'
  '' or none
  [] or {} or 'last'
  1 or undefined_name
  0 and undefined_name
  not 1 == 2
  1 if true else 2
  1 if false else 2
  1 if false else 2 if false else 3
  1 if [] else 2
  1 if 0
  'a' if yes_ and one == 1 else 'b'
  (1, 2)
  (1,)
  ()
  (1)
  [1, 2,]
  {'a': 1,}
  {1: 'a', 1.0: 'b', true: 'c'}
  {'a': [1, {'b': none}]}
  {[1]: 2}
  {(1, 2): 3}
  'a' 'b' "c"
  'a\tb\\d\x41\u00e9\n'
  "it's"
  'say "x"'
  'back\\slash'
  '\d'
  list[0]
  list[-1]
  list[3]
  list[1:]
  list[:-1]
  list[::2]
  list[::-1]
  list[5:]
  list[-5:2]
  list[1:1]
  text[0]
  text[-1]
  text[1:3]
  text[::-1]
  text[10]
  (1, 2, 3)[1:]
  list.0
  list.1
  dct.b.c.1
  dct['b']['c'][0]
  dct.b['c']
  dct['zz']
  dct.zz
  dct.items
  dct['items']
  dct.get('a')
  dct.get('zz')
  dct.get('zz', 5)
  {1: 'a'}[true]
  {1: 'a'}[1.0]
  {none: 'x'}[none]
  list['0']
  none.x
  one.x
  text.nothing
  [1, 2][true]
  'abc'[false]
  [[1, 2], [3]][0][1:]
  true and none
  none or none
  True
  None
  none
  False
  5 if text is defined else 6
  1 + 1 is odd
  2 is not odd
  not 1 is defined
  one | string + 'x'
  -1 | abs
  (-1) | abs
  - 1 | abs + 1
  2 ** 3 | int
  1.5 // 0.5
  1 - -1
  5 - 2 - 1
  2 * 3 + 4 * 5
  100 / 10 / 2
  1 is divisibleby 1
  9 is divisibleby(3)
  10 is divisibleby 3 or true
  [1, 2] is sequence and 'a' is string
  dict(a=1, b='x')
  dict([('a', 1)], b=2)
  dict(**{'x': 1})
  '%s-%s' | format(*['a', 'b'])
  range(3) | list
  range(1, 4) | list
  range(5, 0, -2) | list
  range(0) | list
  1 if 1 else
  1 +
  foo(
  a b
  1 2
  [1
  'abc
  {'a' 1}
  x is nosuchtest
  x | nosuchfilter
  list.append
  zip([1, 2], ['a', 'b']) | list
  '%d' % 3.7
  '%d' % 12345678901234567895
  '%x' % 12345678901234567895
  '%d' % true
  '%5d|%-5d|%05d' % (42, 42, 42)
  '%x %X %o %#x' % (255, 255, 8, 255)
  '%s %r' % ('a', 'a')
  '%.2f %e %g' % (3.14159, 31415.9, 0.00001)
  '%s' % none
  '%s' % [1, 2]
  '%s' % (1,)
  '%s %s' % 1
  '%d' % 'a'
  '%(a)s-%(b)s' % {'a': 1, 'b': 2}
  '%%' % ()
  '%+d % d' % (5, 5)
  '%c' % 'x'
  '%5.1f|' % 2.25
  '%s%%' % 50
  '%i' % 7
  'x' % 1
texts: |
  {{ 1 }}{{ 2.0 }}
  x{{ none }}y
  x{{ true }} {{ false }}
  {{ [1, 'a', none, true, 1.5] }}!
  {{ {'a': 'it\'s', 'b': [1.0]} }}!
  !{{ (1,) }} {{ () }} {{ (1, 'b') }}
  !{{ 'quo"te' }} {{ ['quo"te', "it's", 'both\'"'] }}
  !{{ ['tab\t', 'nl\n', 'back\\', 'é', '\u200b', '\x00', '\x7f'] }}
  !{{ 1e16 }} {{ 1e15 }} {{ 0.00001 }} {{ 1e-4 }} {{ 1e22 }} {{ 123456789.123 }} {{ 1e100 }}
  !{{ 10 ** 20 }} {{ -0.0 }} {{ 2 ** 0.5 }} {{ 1/3 }} {{ 100.0 }} {{ 5e-324 }}
  !{{ [[], {}, ''] }}
  [1, {{ one }}]
  {'a': {{ one }}}
  [{{ text }}]
  [1, 2
  True{{ '' }}
  {{ 'False' }}{{ '' }}
  {{ one }}{{ one }}
  a {{ list }} b
  {{ dct.b.c }}{{ empty }}
  {{ '[1, 2]' }}{{ empty }}
  {{ '{"a": 1, "b": true}' }}{{ empty }}
  {{ '{"a": 1, "b": [2, null]}' }}{{ empty }}
  {{ '[1, 0x1f, -2, 1.5, "x"]' }}{{ empty }}
  {{ '(1, 2)' }}{{ empty }}
  {{ '[' }}{{ ']' }}
  {# comment #}x{# another
  {# comment #}x
  plain text
  {{ '{{ not rendered }}' }}
  {{ '{% raw %}' }}x
  {{ one
  {% if one %}
  {{ one }} {{ undefined_name }}
