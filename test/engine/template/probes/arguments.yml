# Arguments of filters, tests and lookups, as their documentation lists them.
vars:
  rows: [{ a: { b: 1 } }, { a: { b: 2 } }]
  wide: { zeta: [aaaaaaaaaaaaaaaaaaaaaaaaa, bbbbbbbbbbbbbbbbbbbbbbbbbbbb, cccccccccccccccccccccccccc], alpha: { y: 1, x: 2 } }
values: |
  'aaa' | regex_replace('a', 'b', mandatory_count=3)
  'aaa' | regex_replace('a', 'b', mandatory_count=2)
  'aaa' | regex_replace('a', 'b', count=2, mandatory_count=2)
  '???>>>' | b64encode(urlsafe=true)
  'Pz8_Pj4-' | b64decode(urlsafe=true)
  'é€' | b64encode(encoding='cp1252')
  'é' | b64encode(encoding='utf-16')
  'é' | b64encode(encoding='utf-16-be')
  '€' | b64encode(encoding='latin-1')
  '/w==' | b64decode | b64encode
  'a' | hash('sha3_256')
  'a' | hash('blake2b')
  '%Y' | strftime('86400', true)
  '100% a%20b+%C3%A9' | urldecode
  rows | sum(attribute='a.b')
  rows | join(',', attribute='a.b')
  ['A', 'b'] | select('match', 'a', ignorecase=true) | list
  ['1.0rc1', '1.1'] | select('version', '1.0', '<', version_type='pep440') | list
  [{'v': 'A'}] | selectattr('v', 'search', 'a', ignorecase=true) | list
  [1, 2] | zip([3], strict=true) | list
  [1] | product([2], repeat=2) | map('list') | list
  8 | root(1.5) | round(3)
  {'b': 1, 'a': [1, 2]} | to_json(indent=1, separators=[', ', ' = '])
  {'b': 1, 'a': 2} | to_nice_json(sort_keys=false)
  ('{"2": 1, "1": {"x": "a\\":"}}' | from_json).keys() | list
  'v' | to_yaml
  1 | to_nice_yaml
  'v' | to_yaml(explicit_end=true)
  none | from_yaml_all
  'a: 1⏎a: 2' | from_yaml
  wide | pprint
  {'b': 1, 'a': 2} | pprint
  'a/b/c' | relpath('a/d')
  '3.1rc2' is version('3.1', '<', version_type='pep440')
  '3.1.post1' is version('3.1', '>', version_type='pep440')
  '3.1.0' is version('3.1', '==', version_type='pep440')
  'abc' is regex('ab', match_type='fullmatch')
  'abc' is regex('ab|abc', match_type='fullmatch')
  'ftp://a/b' is url(['http', 'https'])
  'https://a/b' is url(schemes=['https'])
  'mailto:a@b' is uri(['urn'])
  ['10.0.0.1', '10.0.1.7'] | ansible.utils.cidr_merge('span')
  query('sequence', start=2, end=6, stride=2, format='n%d')
  query('sequence', 'start=1 end=2 format="a %d"')
  'secret' | password_hash('sha512', 'salt', rounds=5000)
