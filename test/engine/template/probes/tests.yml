vars:
  ok: { changed: false, failed: false, rc: 0 }
  changed_: { changed: true }
  failed_: { failed: true, msg: x }
  skipped_: { skipped: true, changed: false }
  unreachable_: { unreachable: true }
  loop_: { results: [{ changed: true, failed: false }, { changed: false }] }
  job: { started: 1, finished: 0, ansible_job_id: "1" }
values: |
  ok is changed
  changed_ is changed
  loop_ is changed
  failed_ is failed
  ok is failed
  ok is succeeded
  ok is success
  ok is successful
  failed_ is succeeded
  skipped_ is skipped
  ok is skipped
  ok is skip
  unreachable_ is unreachable
  ok is reachable
  job is started
  job is finished
  'x' is changed
  none is failed
  [] is skipped
  'a' is string
  1 is string
  none is string
  1 is number
  1.5 is number
  true is number
  '1' is number
  1 is integer
  1.0 is integer
  true is integer
  1.0 is float
  1 is float
  true is boolean
  1 is boolean
  true is true
  1 is true
  false is false
  {} is mapping
  [] is mapping
  'a' is mapping
  [] is sequence
  'a' is sequence
  {} is sequence
  (1,) is sequence
  1 is sequence
  [] is iterable
  'a' is iterable
  1 is iterable
  none is iterable
  none is none
  0 is none
  none is not none
  'a' is callable
  range is callable
  1 is sameas 1
  1 is sameas true
  'a' is sameas 'a'
  none is sameas none
  'abc' is lower
  'Abc' is lower
  'ABC' is upper
  'abc1' is lower
  3 is odd
  4 is even
  3 is even
  10 is divisibleby 5
  10 is divisibleby(3)
  10 is divisibleby 0
  'a' is odd
  1 is in [1, 2]
  'a' is in 'abc'
  'k' is in {'k': 1}
  1 is eq 1
  1 is equalto 1.0
  1 is ne 2
  2 is gt 1
  2 is greaterthan 1
  1 is lt 2
  1 is lessthan 2
  1 is ge 1
  1 is le 0
  'a' is lt 1
  'upper' is filter
  'nosuch' is filter
  'odd' is test
  'nosuch' is test
  'a' is escaped
  'abc' is match('ab')
  'abc' is match('bc')
  'abc' is search('bc')
  'abc' is search('BC')
  'abc' is search('BC', ignorecase=true)
  'abc' is match('AB', true)
  'abc' is regex('c$')
  'abc' is regex('^b')
  'a\nb' is match('.*b')
  'a\nb' is search('^b', multiline=true)
  'abc' is match('(')
  1 is match('1')
  'foo.txt' is match('.*\.txt$')
  '1.2.3' is version('1.2', '>')
  '1.2.3' is version('1.2.3', '==')
  '1.2.3' is version('1.2.4', 'lt')
  '1.10' is version('1.9', '>=')
  '1.2.3' is version('1.2.3')
  '1.2.3' is version('1.3', operator='<=')
  '1.2.3' is version('1.2.3', '!=')
  '1.2' is version('1.2.0', 'eq')
  '1.0a' is version('1.0', '>')
  'a' is version('1', '>')
  '1.2.3' is version('1.2', 'nosuch')
  '1.2.3-rc1' is version('1.2.3', '<', version_type='semver')
  '1.2.3' is version('1.2', '<', version_type='semver')
  '1.2.3' is version('1.2', '>', strict=true)
  '' is version('1', '>')
  '5.10.0-8-amd64' is version('5.4', '>=')
  'v1.24.3+k3s1' is version('v1.25.0+k3s1', '<')
  '20.04' is version('18.04', '>')
  20.04 is version('18.04', '>')
  '1.0' is version_compare('2.0', '<')
  '1.2.3' is version('1.2.4', '<', version_type='loose')
  '1.0.post1' is version('1.0', '>', version_type='pep440')
  [1] is subset([1, 2])
  [1, 3] is subset([1, 2])
  [1, 2] is superset([1])
  [1, 2] is issubset([1, 2, 3])
  [] is subset([])
  [1, 2] is contains(1)
  {'a': 1} is contains('a')
  'abc' is contains('b')
  [1, true, 'a'] is all
  [1, 0] is all
  [] is all
  [0, 1] is any
  [0, ''] is any
  'a' is truthy
  '' is truthy
  'no' is truthy
  'no' is truthy(convert_bool=true)
  'yes' is truthy(convert_bool=true)
  '' is falsy
  'no' is falsy(convert_bool=True)
  '/a/b' is abs
  'a/b' is abs
  'http://x.org/p' is url
  'x' is url
  'urn:isbn:1' is urn
  'nan' | float is nan
  1 is ansible.builtin.nosuch
  '1.2' is ansible.builtin.version('1.1', '>')
  'x' is vault_encrypted
  'a' is not string
  not 'a' is string
  'a' is string and 1 is number
  'a' is not number or false
  1 is number == true
  (1 is number) == true
  'a' ~ 'b' is string
  [1, 2] | length is gt 1
  1 is defined
  ok.rc is defined and ok.rc == 0
  ok.rc is defined and ok.rc != 0
  ok['rc'] == 0 or failed_ is failed
