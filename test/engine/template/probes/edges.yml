# omit, lookups of lists, and filters and tests with unusual or missing arguments.
vars:
  teams:
    - { name: red, seats: { free: [1, 2] } }
    - { name: gone, skipped: true }
    - { name: blue, skipped: false, seats: { free: [3] } }
  share: '\\server\share\docs\a.txt'
values: |
  query('nested', ['n'], [['soft', [1, [2]]], 'hard'])
  query('community.general.cartesian', ['n'], [['soft', [1]], 'hard'])
  query('together', ['n'], [['soft', [1]], 'hard'])
  query('nested')
  query('together')
  query('subelements', teams, 'seats.free')
  query('subelements', {'skipped': true, 'changed': false}, 'seats')
  query('subelements', teams, 'name')
  query('subelements', teams, 'seats')
  query('subelements', teams, 'name.first', {'skip_missing': true})
  query('subelements', teams, 'name.first')
  query('subelements', ['red'], 'name', {'skip_missing': true})
  query('subelements', teams, 1)
  teams | subelements('name')
  teams | subelements('seats', true)
  teams | subelements('name.first', true)
  [{'a': [[1, 2]]}] | subelements(['a', 0]) | map('last')
  '' | subelements('name')
  {80: 'web', 'other': 0, 9: 1, none: 2} | to_nice_json
  {80: 'web', 9: 1} | to_json(sort_keys=true)
  {80: 'web', 9: 1} | tojson
  true | ternary('a')
  'a' | replace('a')
  'a' | replace('a', none)
  2 | pow
  [1, 2] | combinations
  [1, 2] | permutations(-1)
  [1, 2] | batch
  'a' | regex_search
  'a' | regex_findall
  [none] | select('eq') | list
  [] is contains
  [1, 2] | join(none)
  'un café noir, été' | wordcount
  'a⏎b' | indent(-1)
  '⏎a⏎⏎b⏎' | comment
  '' | comment('c')
  2.5 | human_to_bytes
  '1.5K' | human_to_bytes
  1152 | human_readable
  1250 | filesizeformat
  'big' | filesizeformat
  7 | log(-1)
  [0.0, 1.5] | select | list
  0 | map('upper') | list
  false | select | list
  22 | shuffle
  [1, 2] | random(step=2)
  none | combine({'a': 1}, none)
  [] | rekey_on_member('a', 'keep')
  '' | from_yaml_all
  7 | from_yaml_all
  none | dirname
  ['a/b'] | basename
  '/a/b' | commonpath
  ['/a//b/', '/a/./b/c'] | commonpath
  ['/a', '/b'] | commonpath
  ['/a', 'a'] | commonpath
  [share | win_dirname, share | win_basename, share | win_splitdrive | list]
  ['a.txt', 'C:/', 'C:a', 'C:/a//b/'] | map('win_dirname')
  ['C:/a/', 'C:a'] | map('win_basename')
  [1, 2] | urlencode
  [['a', none]] | urlencode
  {'changed': false} is finished
  {'changed': false} is started
  {'finished': 0} is finished
  'text' is timedout
  ['word', 'a b', 'x:y', 'http://h'] | select('uri') | list
  ['word', 'http://h', 'HTTP://h', 'ftp://h'] | select('uri', ['http']) | list
  ['word', 'x:y', 'ftp:// h', '//h', 'file:/a', 'http:///a'] | select('url') | list
  ['urn:a', 'URN:a:b', 'x:y'] | select('urn') | list
  '1.0' is version('1.0', strict=false, version_type='loose')
  ['0x1f', '-0b11', '12'] | map('int', base=0)
  '//a/../b' | normpath
  'a &amp; <b>b</b> &lt;&#233;&#x41;' | striptags
  '⏎a' | indent(2, true)
  'a😀😀😀😀😀😀' | truncate(4, true, '.', 0)
  'http://ada:p@ss@h:80/a' | urlsplit
  'http://h:x/' | urlsplit
  [1, [2]] | flatten(-1)
  [['B'], ['a']] | sort
  [['a'], ['A']] | unique
  [{'x': 'B', 'y': 1}, {'x': 'a', 'y': 1}] | sort(attribute='y,x')
  'fw==' | b64decode | to_json
  'a' | b64decode
  '# nothing' | from_yaml_all
  '1 kilobyte' | human_to_bytes
  '1,000' | human_to_bytes
  'x' | to_uuid('{361e6d51-faec-444a-9079-341386da8e2e}')
  query('varnames', 1)
  nothing | map('upper') | default(['none'])
  nothing | selectattr('a') | list is undefined
  'a' | extract(nothing, 'b') | default('none')
  nothing | int + 1
  [nothing | upper]
  'yes' if nothing | bool else 'no'
  teams | map(attribute='seats') | map('length') | select('defined') | list
  'a' | comment(prefix='⏎', prefix_count=2)
  'text' | vault('word', salt=42)
texts: |
  run {{ flags | default(omit) }} now
  {{ omit }}{{ omit }}
  {{ query('list', 'a{{ 1 + 1 }}', '{{ [1] }}', ['{{ teams[0].name }}'], {'k': '{{ 3 }}'}) }}
  {{ query('list', '{% if true %}y{% endif %}', '{{ 1 }}' if true else 'b', '{{ 4 }}' ~ 'x') }}
  {{ lookup('vars', 'nothing', default='{{ 5 }}') }}
  {{ query('list', '{{ nothing }}/a') }}
  x{{ [1, omit, {'a': omit, 'b': [omit]}] }}
  {% set word %}{{ omit }}{% endset %}<{{ word }}>
files: |
  a={{ omit }}⏎
