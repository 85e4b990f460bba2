vars:
  s: Hello World
  l: [3, 1, 2, 1]
  d: { a: 1, b: 2 }
  csv: a,b,,c
values: |
  s.lower()
  s.upper()
  s.title()
  s.capitalize()
  s.swapcase()
  s.casefold()
  'hELLO wORLD-foo it\'s'.title()
  s.split()
  s.split(' ')
  s.split('o', 1)
  csv.split(',')
  csv.split(',', 1)
  csv.split(',', maxsplit=2)
  csv.rsplit(',', 1)
  '  a  b '.split()
  '  a  b '.split(none, 1)
  '  a  b '.split(' ')
  ''.split()
  ''.split(',')
  'abc'.split('')
  '  a b  '.rsplit(none, 1)
  'a\nb\r\nc'.splitlines()
  'a\nb\n'.splitlines()
  'a\nb\n'.splitlines(true)
  s.strip()
  '  x '.strip()
  '  x '.lstrip()
  '  x '.rstrip()
  'xxaxx'.strip('x')
  'xyaxy'.lstrip('xy')
  'abc'.rstrip('cb')
  s.replace('l', 'L')
  s.replace('l', 'L', 1)
  'aaa'.replace('a', 'aa')
  'abc'.replace('', '-')
  'abc'.replace('', '-', 2)
  s.startswith('Hell')
  s.startswith('ell', 1)
  s.startswith(('x', 'H'))
  s.endswith('ld')
  s.endswith(('x', 'ld'))
  s.find('o')
  s.find('z')
  s.find('o', 5)
  s.find('o', 5, 6)
  s.rfind('o')
  s.index('o')
  s.index('z')
  s.count('l')
  s.count('')
  ','.join(['a', 'b'])
  ','.join([1, 2])
  ','.join('abc')
  ''.join(['x'])
  '-'.join({'a': 1, 'b': 2})
  'abc'.center(9)
  'abc'.center(8, '*')
  'ab'.center(5, '*')
  'abc'.ljust(5) ~ '|'
  'abc'.rjust(5, '.')
  '42'.zfill(5)
  '-42'.zfill(5)
  '+4'.zfill(1)
  'a\tb'.expandtabs(4)
  'a\tb'.expandtabs()
  '12'.isdigit()
  '1a'.isdigit()
  ''.isdigit()
  'ab'.isalpha()
  'a1'.isalnum()
  ' '.isspace()
  'ab'.islower()
  'aB'.islower()
  '1'.islower()
  'AB'.isupper()
  'Ab Cd'.istitle()
  '12'.isnumeric()
  '12'.isdecimal()
  'abc'.isidentifier()
  'é'.isascii()
  'a-b-c'.partition('-')
  'a-b-c'.rpartition('-')
  'abc'.partition('-')
  'abc'.rpartition('-')
  'prefix-x'.removeprefix('prefix-')
  'x.yml'.removesuffix('.yml')
  '{} {}'.format('a', 1)
  '{0} {1} {0}'.format('a', 'b')
  '{a}-{b}'.format(a=1, b=2)
  '{a[0]} {a[1]}'.format(a=[1, 2])
  '{d[a]}'.format(d=d)
  '{:>5}|{:<5}|{:^5}|'.format('a', 'b', 'c')
  '{:05d} {:5d} {:+d}'.format(42, 42, 42)
  '{:.2f} {:8.3f} {:e}'.format(3.14159, 2.5, 12345.678)
  '{:x} {:X} {:o} {:b} {:#x}'.format(255, 255, 8, 5, 255)
  '{:,} {:_}'.format(1234567, 1234567)
  '{:%} {:.1%}'.format(0.25, 0.256)
  '{!r} {!s}'.format('a', 'a')
  '{{}}'.format()
  '{}'.format()
  '{:d}'.format('a')
  '{:*^9}'.format('mid')
  '{:>{w}}'.format('x', w=4)
  '{}'.format(none)
  '{}'.format([1, 'a'])
  '{:s}'.format(1)
  '{:g} {:g}'.format(1e10, 0.0001)
  '{}'.format(1.0)
  '{:.3}'.format('abcdef')
  '{:010.2f}'.format(-3.14159)
  'abc'.encode
  l.count(1)
  l.index(2)
  l.index(9)
  l.append(4)
  l.copy()
  l.pop()
  l.pop(0)
  [].pop()
  (1, 2, 1).count(1)
  (1, 2).index(2)
  d.keys() | list
  d.values() | list
  d.items() | list
  d.get('a')
  d.get('z')
  d.get('z', 'dflt')
  d.copy()
  d.pop('a')
  d.pop('z', 0)
  d.pop('z')
  d.update({'c': 3})
  d.setdefault('a', 9)
  d.setdefault('z', 9)
  d.keys() | length
  'a' in d.keys()
  1 in d.values()
  (5).bit_length()
  (2 ** 64 - 1).bit_length()
  (2.0).is_integer()
  'ß'.upper()
  'É'.lower()
  'ab' 'cd'.upper()
  'a,b;c'.replace(';', ',').split(',')
  s.lower().replace(' ', '-').split('-')[0]
  s.upper
  s.nosuch()
  l.nosuch()
  d.nosuch()
  [1, 2].length
  'x'.join(['a', 'b', 'c'])[1:-1]
  'a b c'.split()[1]
  ' '.join(s.split()[::-1])
  '10.0.0.1'.split('.')[-1] | int
  '%s' % s.split()
  'abc'.find('')
  'A' < 'a'
  'abc'.index('c', 1)
texts: |
  {% set x = [1] %}{% set _ = x.append(2) %}{{ x }}!
  {% set x = [1] %}{{ x.append(2) }}{{ x }}!
  {% set x = [1] %}{% if x.append(2) %}{% endif %}{{ x }}!
  {% set x = [1] %}{% set _ = x.extend([2, 3]) %}{{ x }}!
  {% set x = [1, 2] %}{% set _ = x.insert(0, 0) %}{{ x }}!
  {% set x = [1, 2, 1] %}{% set _ = x.remove(1) %}{{ x }}!
  {% set x = [3, 1, 2] %}{% set _ = x.sort() %}{{ x }}!
  {% set x = [3, 1, 2] %}{% set _ = x.sort(reverse=true) %}{{ x }}!
  {% set x = [3, 1, 2] %}{% set _ = x.reverse() %}{{ x }}!
  {% set x = [3] %}{% set _ = x.clear() %}{{ x }}!
  {% set x = {'a': 1} %}{% set _ = x.update({'b': 2}) %}{{ x }}!
  {% set x = {'a': 1} %}{% set _ = x.update(b=2) %}{{ x }}!
  {% set x = {} %}{% for i in [1, 2] %}{% set _ = x.update({i: i * i}) %}{% endfor %}{{ x }}!
  {% set x = [] %}{% for i in [1, 2] %}{% set _ = x.append(i) %}{% endfor %}{{ x }}!
  {% set x = {'a': 1} %}{% set y = x.pop('a') %}{{ x }}{{ y }}!
  {% set x = {'a': 1} %}{% set y = x.popitem() %}{{ x }}{{ y }}!
  {% set x = {'a': 1} %}{% set y = x.setdefault('b', []) %}{% set _ = y.append(1) %}{{ x }}!
  {% for k, v in d.items() %}{{ k }}={{ v }};{% endfor %}
  {% for k in d %}{{ k }}{% endfor %}
  {% for c in 'abc' %}{{ c }}.{% endfor %}
  {{ l.append(9) }}{{ l }}!
