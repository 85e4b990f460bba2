// Seeded property tests: whatever the text, a reader returns or throws a ClusterError.
import assert from 'node:assert/strict'
import { Draft } from '../../../agent/src/engine/inventory/builder.ts'
import { readIni } from '../../../agent/src/engine/inventory/ini.ts'
import { FILTERS } from '../../../agent/src/engine/template/filters/index.ts'
import { TESTS } from '../../../agent/src/engine/template/jinja-tests/index.ts'
import { renderFile } from '../../../agent/src/engine/template/template.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { parseConfig } from '../../../agent/src/shared/text/config-parser.ts'
import { decodeUtf8, encodeText } from '../../../agent/src/shared/text/encoding.ts'
import { Undefined } from '../../../agent/src/shared/value/value.ts'
import { parseYaml } from '../../../agent/src/shared/yaml/parse.ts'
import { toValue } from '../../../agent/src/shared/yaml/value.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/playbook/readers', { timeoutMs: 300_000 })

type Below = (bound: number) => number

/** Marsaglia's xorshift32. */
function generator(seed: number): Below {
  let state = Math.imul(seed, 0x9e3779b1) | 1
  return (bound) => {
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    return (state >>> 0) % bound
  }
}

const pick = (below: Below, all: readonly string[]): string => all[below(all.length)] ?? ''
const NOISE = [
  ...'[]{}()\'"\\:=,.#;*&!|%-~ \t\n\r\0\u00a0'.split(''),
  '\udcfc',
  '**',
  '__proto__',
  'constructor',
  '9'.repeat(30),
]

/** A valid sample with a few tokens dropped, doubled or replaced. */
function mutated(below: Below, samples: readonly string[]): string {
  const tokens: string[] = pick(below, samples).match(/\w+|[^]/g) ?? []
  for (let edits = 1 + below(3); edits > 0; edits -= 1) {
    const added = [[], [pick(below, NOISE)], [pick(below, tokens)]][below(3)] ?? []
    tokens.splice(below(tokens.length), below(3), ...added)
  }
  return tokens.join('')
}

const TEMPLATES = [
  '{% macro m(a, b=2) %}{{ a }}{{ caller() }}{% endmacro %}{% call(x) m(1) %}y{% endcall %}',
  '{% for k, v in {"a": 1}.items() if k recursive %}{{ loop.index }}{% else %}e{% endfor %}',
  '{% set n = namespace(a=1) %}{% set n.a = [1, 2][0:1] %}{% with b = n.a %}{{ b }}{% endwith %}',
  '{% if 1 is odd and not x is defined %}a{% elif 2 %}b{% endif %}{% raw %}{{{% endraw %}',
  '{% from "a" import b as c, d %}{% import "a" as e %}{% include ["a"] ignore missing %}',
  '{% extends "a" %}{% block b %}{{ super() }}{% endblock %}{% filter upper %}a{% endfilter %}',
  '#jinja2: trim_blocks: False\n{{ "%s %d" % ("a", 1) ~ "{0:>3}".format(2) if 1 else -2 ** 3 }}',
]
const YAML = [
  'a: &x {b: [1, 0x1f, 1:30], c: !!float 1}\nd:\n  <<: *x\n  e: |\n    text\n---\n- ? k\n  : v\n',
  '- "a\\u00e9": !unsafe \'{{ b }}\'\n  t: 2024-01-02 03:04:05\n  f: >-\n    x\n- {"j": 1e-05}\n',
]
const INI = [
  "h[01:03]:22 a=1 b=\"[1, {'c': (2,)}]\" # d\n[g:children]\nk\n[k]\nx[a:c]\n[g:vars]\nv = '\\x41'\n",
]
const VALUES = [
  "''",
  "'a%'",
  "'\udcfc'",
  '0',
  '-1',
  '1.5',
  'none',
  'true',
  '[]',
  "[1, 'a', none]",
  '[[1]]',
  '{}',
  "{'a': 1}",
  'x',
]

function call(below: Below): string {
  const args = Array.from({ length: below(4) }, () => pick(below, VALUES)).join(', ')
  const isFilter = below(4) > 0
  const names = [...(isFilter ? FILTERS : TESTS).keys()].filter(
    (name) => !/vault|password/.test(name),
  )
  return `{{ ${pick(below, VALUES)} ${isFilter ? '|' : 'is'} ${pick(below, names)}(${args}) }}`
}

const context = {
  scope: { lookup: (name: string) => new Undefined(`'${name}' is undefined`) },
  readTemplate: () => ({ text: '{% macro b() %}{% endmacro %}', file: 'a' }),
}
const render = (text: string): unknown => renderFile(text, 'f', context)

const READERS: Readonly<
  Record<string, readonly [(below: Below) => string, (text: string) => unknown]>
> = {
  templates: [(below) => mutated(below, TEMPLATES), render],
  'filters and tests': [call, render],
  YAML: [
    (below) => mutated(below, YAML),
    (text) => parseYaml(text, 'f').map((node) => toValue(node, { templates: true })),
  ],
  'INI inventories': [(below) => mutated(below, INI), (text) => readIni(new Draft(), text, 'f')],
  'ansible.cfg': [
    (below) => mutated(below, INI),
    (text) => parseConfig(text, 'f', { firstSection: '' }),
  ],
}

function crashes(name: string, seeds: number): string[] {
  const [make, read] = READERS[name] ?? assert.fail(name)
  const found = new Map<string, string>()
  for (let seed = 1; seed <= seeds; seed += 1) {
    const text = make(generator(seed))
    try {
      read(text)
    } catch (error) {
      if (error instanceof ClusterError) continue
      found.set(String(error), `seed ${seed}: ${JSON.stringify(text)}: ${String(error)}`)
    }
  }
  return [...found.values()]
}

for (const name of Object.keys(READERS)) {
  test(`2,000 inputs crash no reader of ${name}`, () => assert.deepEqual(crashes(name, 2000), []))
  test.campaign(`50,000 inputs crash no reader of ${name}`, () =>
    assert.deepEqual(crashes(name, 50_000), []),
  )
}

test('any bytes come back from decoding and encoding', () => {
  for (let seed = 1; seed <= 2000; seed += 1) {
    const below = generator(seed)
    const bytes = Buffer.from(Array.from({ length: 12 }, () => 0x70 + below(0x90)))
    assert.deepEqual(encodeText(decodeUtf8(bytes)), bytes, `seed ${seed}`)
  }
})

test.run()
