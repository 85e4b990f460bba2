vars:
  inf: inf
  list: [3, 1, 2, 1]
  words: [banana, Apple, cherry, apple]
  nested: [1, [2, [3, [4]]], null]
  dct: { b: 2, a: 1, c: { x: 1 } }
  users:
    - { name: ann, age: 30, groups: [wheel, adm], addr: { city: Ulm } }
    - { name: bob, age: 20, groups: [adm], addr: { city: Bonn } }
    - { name: cat, age: 30, groups: [], addr: { city: Ulm } }
  text: "The quick brown fox"
  para: "first line\nsecond line\n\nfourth"
values: |
  list | length
  'abc' | length
  dct | length
  5 | length
  list | count
  list | first
  list | last
  'abc' | first
  dct | first
  list | min
  list | max
  words | min
  words | max
  users | max(attribute='age')
  users | min(attribute='age')
  list | sum
  users | sum(attribute='age')
  list | sum(start=10)
  [] | sum
  [1.5, 2] | sum
  ['a'] | sum
  list | sort
  list | sort(reverse=true)
  words | sort
  words | sort(case_sensitive=true)
  users | sort(attribute='age') | map(attribute='name') | list
  users | sort(attribute='age,name', reverse=true) | map(attribute='name') | list
  users | sort(attribute='addr.city') | map(attribute='name') | list
  [1, 'a'] | sort
  dct | sort
  list | unique
  words | unique
  words | unique(case_sensitive=true)
  [1, 1.0, true, '1'] | unique
  [[1], [1], {'a': 1}, {'a': 1}] | unique
  'hello' | unique
  list | reverse
  list | reverse | list
  'abc' | reverse
  list | list
  'abc' | list
  dct | list
  (1, 2) | list
  list | join
  list | join(',')
  users | join(', ', attribute='name')
  'abc' | join('-')
  dct | join('+')
  [1, none, true, 1.0] | join(' ')
  list | map('string') | list
  list | map('int') | map('pow', 2) | list
  users | map(attribute='name') | list
  users | map(attribute='addr.city') | list
  users | map(attribute='groups.0', default='none') | list
  words | map('upper') | list
  words | map('replace', 'a', 'A') | list
  words | map('regex_replace', '^(.)', '<\\1>') | list
  words | map('default', 'x') | list
  list | map('nosuch') | list
  [[1, 2], [3]] | map('sum') | list
  [[1, 2], [3]] | map('first') | list
  users | map('combine', {'new': 1}) | map(attribute='new') | list
  ['a', 'b'] | map('extract', {'a': 1, 'b': 2}) | list
  [0, 2] | map('extract', ['x', 'y', 'z']) | list
  list | select('odd') | list
  list | select('gt', 1) | list
  list | select | list
  [0, 1, '', 'a', none] | select | list
  list | reject('odd') | list
  list | select('in', [1, 2]) | list
  words | select('match', 'a') | list
  words | select('search', 'rr') | list
  users | selectattr('age', 'equalto', 30) | map(attribute='name') | list
  users | selectattr('age', '==', 30) | list | length
  users | selectattr('age', 'gt', 25) | map(attribute='name') | list
  users | selectattr('groups') | map(attribute='name') | list
  users | selectattr('groups', 'contains', 'wheel') | map(attribute='name') | list
  users | selectattr('addr.city', 'eq', 'Ulm') | map(attribute='name') | list
  users | rejectattr('age', 'equalto', 30) | map(attribute='name') | list
  users | selectattr('name', 'in', ['ann', 'bob']) | map(attribute='age') | list
  users | selectattr('name', 'match', '^a') | map(attribute='name') | first
  users | selectattr('nosuch', 'defined') | list
  users | groupby('age') | list
  users | groupby('addr.city') | map('first') | list
  list | batch(2) | list
  list | batch(3, 'x') | list
  list | slice(3) | list
  list | slice(3, 'x') | list
  dct | dictsort
  {'b': 1, 'A': 2} | dictsort
  {'b': 1, 'A': 2} | dictsort(true)
  {'b': 1, 'A': 2} | dictsort(by='value')
  {'b': 1, 'A': 2} | dictsort(reverse=true)
  dct | items | list
  dct | dict2items
  dct | dict2items(key_name='k', value_name='v')
  [] | dict2items
  [{'key': 'a', 'value': 1}] | items2dict
  [{'k': 'a', 'v': 1}] | items2dict(key_name='k', value_name='v')
  [{'key': 'a'}] | items2dict
  nested | flatten
  nested | flatten(levels=1)
  nested | flatten(skip_nulls=false)
  [[1, 2], (3, 4)] | flatten
  5 | flatten
  [1, 2] | union([2, 3])
  [1, 2, 2] | intersect([2, 3])
  [1, 2, 3] | difference([2])
  [1, 2] | symmetric_difference([2, 3])
  [{'a': 1}] | union([{'a': 1}])
  [[1]] | difference([[1]])
  [3, 1, 3, 2] | intersect([2, 3, 3])
  {'a': 1} | combine({'b': 2})
  {'a': {'x': 1}} | combine({'a': {'y': 2}})
  {'a': {'x': 1}} | combine({'a': {'y': 2}}, recursive=true)
  {'a': [1]} | combine({'a': [2]}, list_merge='append')
  {'a': [1]} | combine({'a': [2]}, list_merge='prepend')
  {'a': [1]} | combine({'a': [2]}, list_merge='keep')
  {'a': [1, 2]} | combine({'a': [2, 3]}, list_merge='append_rp')
  {'a': [1, 2]} | combine({'a': [2, 3]}, list_merge='prepend_rp')
  {'a': 1} | combine({'a': 2}, {'a': 3})
  {'a': 1} | combine([{'b': 2}, {'c': 3}])
  [{'a': 1}, {'b': 2}] | combine
  {'a': 1} | combine('x')
  {'a': 1} | combine({'b': 1}, nosuch=true)
  {'a': 1} | combine({})
  [1, 2] | zip(['a', 'b', 'c']) | list
  [1, 2] | zip(['a', 'b'], [true, false]) | list
  [1, 2] | zip_longest(['a'], fillvalue='-') | list
  [1, 2] | product(['a', 'b']) | list
  [1, 2] | permutations | list
  [1, 2, 3] | permutations(2) | list
  [1, 2, 3] | combinations(2) | list
  users | subelements('groups') | map('last') | list
  users | subelements('nosuch', skip_missing=true)
  users | subelements('nosuch')
  [{'n': 'a', 'v': 1}] | rekey_on_member('n')
  [{'n': 'a'}, {'n': 'a'}] | rekey_on_member('n')
  [{'n': 'a', 'v': 1}, {'n': 'a', 'v': 2}] | rekey_on_member('n', duplicates='overwrite')
  'a' | extract({'a': {'b': 5}}, 'b')
  'a' | extract({'a': {'b': [7]}}, ['b', 0])
  1 | extract(['x', 'y'])
  'yes' | bool
  'True' | bool
  'on' | bool
  '1' | bool
  1 | bool
  1.0 | bool
  'no' | bool
  'nonsense' | bool
  none | bool
  '' | bool
  2 | bool
  'y' | bool
  [] | bool
  true | ternary('a', 'b')
  false | ternary('a', 'b')
  none | ternary('a', 'b', 'c')
  none | ternary('a', 'b')
  'x' | ternary(1, 2)
  '42' | int
  '42.9' | int
  'abc' | int
  'abc' | int(7)
  ' 12 ' | int
  '0x1f' | int(base=16)
  'ff' | int(0, 16)
  '0b11' | int(base=2)
  3.9 | int
  -3.9 | int
  true | int
  none | int
  [] | int
  '1e3' | int
  '1_000' | int
  '12345678901234567890' | int
  '3.14' | float
  'abc' | float
  'abc' | float(1.5)
  '1e3' | float
  3 | float
  none | float
  inf | float
  2.5 | round
  3.5 | round
  2.567 | round(2)
  2.5 | round(method='floor')
  2.1 | round(method='ceil')
  2.675 | round(2)
  42 | round
  1234 | round(-2)
  25 | round(-1)
  35 | round(-1)
  -25 | round(-1)
  25.0 | round(-1)
  34.6 | round(-1)
  -34.6 | round(-1)
  -4.0 | round(-1)
  25.1 | round(-1)
  12345678901234567895 | round(-1)
  1.6e16 | round(-16)
  0.125 | round(2)
  -2.5 | round
  'a' | round
  -5 | abs
  -5.5 | abs
  (-12345678901234567895) | abs
  'a' | abs
  8 | log(2)
  100 | log(10)
  10 | log
  2 | pow(3)
  2.0 | pow(0.5)
  9 | root
  27 | root(3)
  1024 | human_readable
  1500000 | human_readable
  1500000 | human_readable(isbits=true)
  1500000 | human_readable(unit='K')
  500 | human_readable
  '1M' | human_to_bytes
  '1.5 GB' | human_to_bytes
  '10' | human_to_bytes
  '10' | human_to_bytes(default_unit='K')
  '1Mb' | human_to_bytes(isbits=true)
  '1Mb' | human_to_bytes
  'x' | human_to_bytes
  1000 | filesizeformat
  1500000 | filesizeformat
  1500000 | filesizeformat(true)
  1 | filesizeformat
  text | lower
  text | upper
  text | title
  'hello world-foo' | capitalize
  'it\'s o\'clock (foo) [bar]' | title
  '  x ' | trim
  'xxaxx' | trim('x')
  text | replace('quick', 'slow')
  'aaa' | replace('a', 'b', 2)
  5 | replace('5', '6')
  para | indent
  para | indent(2)
  para | indent(2, true)
  para | indent(2, first=true, blank=true)
  para | indent('> ')
  text | truncate(10)
  text | truncate(10, true)
  text | truncate(10, true, '')
  text | truncate(12, leeway=0)
  text | truncate(18)
  text | wordwrap(10)
  'averyveryverylongword short' | wordwrap(8)
  'averyveryverylongword short' | wordwrap(8, false)
  'a-b c-dd-eee ffff' | wordwrap(5)
  text | wordcount
  'ab' | center(6)
  '%s-%s' | format('a', 1)
  '%(x)s' | format(x=5)
  '<b>x</b> <i>y</i>' | striptags
  '<a href="x">&</a>' | escape
  '<x>' | e
  'a' | string
  1.0 | string
  [1, none] | string
  'a b/c?d=é&x' | urlencode
  {'a': 1, 'b': 'x y'} | urlencode
  [('a', '1'), ('b', '/')] | urlencode
  {'class': 'x', 'id': none, 'n': 1} | xmlattr
  'a b\'c' | quote
  'abc' | quote
  '' | quote
  none | quote
  'a$b' | quote
  'hello' | comment
  'a\nb' | comment('c')
  'a\n\nb' | comment('cblock')
  'x' | comment('xml')
  'x' | comment('erlang')
  'x' | comment(decoration='! ')
  'x' | comment('plain', prefix='###', postfix='###')
  'x' | comment(prefix='#\n#', prefix_count=1)
  'x' | comment(decoration='; ', prefix='', postfix='')
  {'b': 1, 'a': [1, 2.0, none, true, 'é']} | to_json
  {'b': 1, 'a': [1, {'c': {}}], 'e': []} | to_nice_json
  {'b': 1, 'a': 1} | to_nice_json(indent=2)
  {'b': 1, 'a': 1} | to_json(sort_keys=true)
  {'b': 1} | to_json(indent=2)
  {'a': 'é'} | to_json(ensure_ascii=false)
  [1, 'a"b\\c\n'] | to_json
  {1: 2, none: 3, true: 4} | to_json
  'x' | to_json
  1e20 | to_json
  1.0 | to_json
  {'a': '<&>'} | tojson
  '{"a": [1, 2.0, null, true, "x"]}' | from_json
  '[1' | from_json
  '12345678901234567890' | from_json
  '1e5' | from_json
  'a: 1\nb: [x, yes, 0644, 1.0]' | from_yaml
  'a: {b: c}' | from_yaml
  '- 1\n- two' | from_yaml
  'just text' | from_yaml
  '' | from_yaml
  'a: [' | from_yaml
  '---\na: 1\n---\nb: 2' | from_yaml_all | list
  {'b': 1, 'a': [1, 'x']} | to_yaml
  {'b': 1, 'a': [1, 'x', {'c': none}]} | to_nice_yaml
  {'b': {'c': 'true'}, 'a': '1'} | to_nice_yaml(indent=2)
  {'b': 1, 'a': 2} | to_nice_yaml(sort_keys=false)
  'a\nb' | to_nice_yaml
  [] | to_nice_yaml
  'hello' | b64encode
  'é' | b64encode
  'aGVsbG8=' | b64decode
  'hello' | hash
  'hello' | hash('sha256')
  'hello' | hash('sha512')
  'hello' | hash('nosuch')
  'hello' | md5
  'hello' | sha1
  'hello' | checksum
  'hello' | to_uuid
  'hello' | to_uuid('d4d5e6f7-1111-2222-3333-444455556666')
  'foobar' | regex_replace('o+', '0')
  'foobar' | regex_replace('^f(o+)', 'g\\1')
  'foobar' | regex_replace('(?P<x>o+)', '<\\g<x>>')
  'foobar' | regex_replace('O', 'x', ignorecase=true)
  'a\nb' | regex_replace('^', '> ', multiline=true)
  'aaa' | regex_replace('a', 'b', count=2)
  'foobar' | regex_replace('[')
  'foobar' | regex_replace('x*', '-')
  'a.b' | regex_replace('\\.', '_')
  'a-b_c' | regex_replace('[^a-z]', '')
  'foo bar' | regex_replace('\\s+', ' ')
  'k=v' | regex_replace('^(\\w+)=(\\w+)$', '\\2=\\1')
  'foobar' | regex_search('o+')
  'foobar' | regex_search('z')
  'foobar' | regex_search('(f)(o+)', '\\1', '\\2')
  'foobar' | regex_search('(?P<a>f)', '\\g<a>')
  'FOO' | regex_search('foo', ignorecase=true)
  'a\nfoo' | regex_search('^foo', multiline=true)
  'v1.2.3' | regex_search('\\d+\\.\\d+')
  'a1b22' | regex_findall('\\d+')
  'k1=v1,k2=v2' | regex_findall('(\\w+)=(\\w+)')
  'aXbx' | regex_findall('x', ignorecase=true)
  'abc' | regex_findall('(?i)B')
  'a.b*c[d]$' | regex_escape
  'a.b*c' | regex_escape('posix_basic')
  '/etc/passwd' | basename
  '/etc/' | basename
  '/etc/passwd' | dirname
  '/etc/' | dirname
  'passwd' | dirname
  '/' | dirname
  'a.tar.gz' | splitext
  '.bashrc' | splitext
  'dir.x/file' | splitext
  ['a', 'b', 'c'] | path_join
  ['a', '/b', 'c'] | path_join
  '/a' | path_join
  'C:\\dir\\f.txt' | win_basename
  'C:\\dir\\f.txt' | win_dirname
  'C:\\dir\\f.txt' | win_splitdrive
  '/a/b' | relpath('/a')
  'a,b' | split(',')
  'a b' | split
  'a,b,c' | split(',', 1)
  'http://u:p@Host.com:80/p/a?q=1#f' | urlsplit
  'http://host/p' | urlsplit('hostname')
  'http://host/p' | urlsplit('port')
  'http://host/p' | urlsplit('nosuch')
  '2024-02-29 12:34:56' | to_datetime
  (('2024-03-01 00:00:00' | to_datetime) - ('2024-02-28 12:00:00' | to_datetime)).days
  (('2024-03-01 00:00:00' | to_datetime) - ('2024-02-28 12:00:00' | to_datetime)).total_seconds()
  ('2024-03-01' | to_datetime('%Y-%m-%d')).year
  ('2024-03-01' | to_datetime('%Y-%m-%d')).strftime('%d.%m.%y')
  'x' | to_datetime
  '%Y-%m-%d %H:%M:%S' | strftime(0, utc=true)
  '%j %a %b' | strftime(86400, utc=true)
  1 | type_debug
  'a' | type_debug
  none | type_debug
  1.5 | type_debug
  [1] | type_debug
  true | type_debug
  (1,) | type_debug
  'abc' | ansible.builtin.upper
  {'a': 1} | ansible.builtin.combine({'b': 2})
  'x' | ansible.builtin.nosuch
  'abc' | random(seed='x') in 'abc'
  ['a', 'b'] | random(seed='x') in ['a', 'b']
  10 | random(seed='host') < 10
  list | shuffle(seed='x') | sort
  {'a': 1} | attr('a') | default('none')
  'abc' | attr('nosuch') | default('d')
  'a\nb' | pprint
  'a' | default('x', 'y', 'z')
  'a' | upper(1)
  list | join(',', 'a', 'b')
  list | sort(nosuch=1)
  query('items', [1, [2]], 3)
  query('list', [1], 2)
  query('dict', {'a': 1})
  lookup('dict', {'a': 1})
  lookup('dict', {'a': 1, 'b': 2})
  lookup('items', ['a', 'b'])
  lookup('items', [1, 2])
  query('sequence', 'start=1 end=3')
  query('sequence', 'start=0 end=6 stride=3')
  query('sequence', 'count=3 format=n%02d')
  query('sequence', '5')
  query('sequence', '2-4:h%d')
  query('sequence', 'start=3 end=1 stride=-1')
  query('sequence', start=1, end=2)
  query('indexed_items', ['a', 'b'])
  query('nested', [1, 2], ['a', 'b'])
  query('together', [1, 2], ['a'])
  query('subelements', users, 'groups') | map('last') | list
  lookup('vars', 'text')
  lookup('vars', 'list')
  lookup('vars', 'text', 'list')
  query('vars', 'text', 'list')
  lookup('nosuchlookup', 1)
  lookup('ansible.builtin.items', ['x'])
  lookup('items', [], wantlist=true)
  lookup('items', [])
