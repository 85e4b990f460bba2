// Calls every filter, test, lookup and method of dates with values of every type, and with too few
// and too many. Any error must be one of ours: another would end the run with exit code 70.
import assert from 'node:assert/strict'
import { controllerPaths } from '../../../agent/src/engine/lookups/controller-paths.ts'
import { FILTERS } from '../../../agent/src/engine/template/filters/index.ts'
import { TESTS } from '../../../agent/src/engine/template/jinja-tests/index.ts'
import { LOOKUP_PLUGINS } from '../../../agent/src/engine/template/lookups/lookup.ts'
import { evaluate, type TemplateContext } from '../../../agent/src/engine/template/template.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { Timestamp, Undefined, type Value } from '../../../agent/src/shared/value/value.ts'
import { suite } from '../../harness.ts'
import { runLocal } from '../playbook/local.ts'

const test = suite('engine/template/wrong-arguments')

const NUL = "'AA==' | b64decode"

/** Each is valid in one place and wrong in most. */
const SAMPLES = [
  ['none', 'true', '0', '-1', '2.5', '10 ** 30', "'nan' | float", "'inf' | float"],
  ["''", "'a'", "'('", "'%'", NUL, "'\\ud800'", "'constructor'", "'192.0.2.1/24'"],
  ['[]', '[none]', "[[1], 'a']", '{}', "{1: none, 'a': [1]}", 'day', 'day - day', 'omit'],
  ['range', 'nothing', '[nothing]'],
]
  .flat()
  .map((sample) => `(${sample})`)

/** Inputs that get past the first check of most filters, so that their arguments are read. */
const INPUTS = ["'a'", "'192.0.2.1/24'", '7', "[{'a': [1]}]", "{'a': 1}"].map((each) => `(${each})`)

const VARIABLES = new Map<string, Value>([['day', new Timestamp('2026-01-02 03:04:05', false)]])

const context: TemplateContext = {
  scope: {
    lookup: (name) => VARIABLES.get(name) ?? new Undefined(`'${name}' is undefined`),
    names: () => VARIABLES.keys(),
  },
  now: () => 0,
  random: () => 0.5,
  ...controllerPaths(undefined),
}

/** The first call of each kind of internal error. */
function crashes(calls: Iterable<string>): string[] {
  const found = new Map<string, string>()
  for (const call of calls) {
    try {
      evaluate(call, { file: 'call', line: 1, column: 1 }, context)
    } catch (error) {
      if (error instanceof ClusterError) continue
      const kind = (error as Error).stack?.split('\n').slice(1, 3).join() ?? ''
      if (!found.has(kind)) found.set(kind, `${call}: ${String(error)}`)
    }
  }
  return [...found.values()]
}

/** Each sample as the input, and as each parameter after plausible ones. */
function* callsOf(operator: string, name: string, params = ''): Generator<string> {
  const count = params.split(' ').filter((word) => word !== '' && word !== '**').length
  for (const sample of SAMPLES) {
    yield `${sample} ${operator} ${name}`
    yield `${sample} ${operator} ${name}(${sample})`
    for (let index = 0; index < count; index += 1) {
      const args = [...Array.from({ length: index }, () => (index === 1 ? "'a'" : 'none')), sample]
      for (const input of INPUTS) yield `${input} ${operator} ${name}(${args.join(', ')})`
    }
  }
}

/** These take a tenth of a second with valid arguments, so they get only one wrong one at a time. */
const SLOW = new Set(['password_hash', 'vault'])

test('no filter ends in an internal error', () => {
  const calls = [...FILTERS].flatMap(([name, { params }]) =>
    SLOW.has(name) ? [] : [...callsOf('|', name, params)],
  )
  const slow = SAMPLES.flatMap((sample) => [
    `${sample} | password_hash('md5', 'salt')`,
    `'a' | password_hash(${sample}, 'salt', rounds=1000)`,
    ...['salt', 'salt_size', 'rounds', 'ident'].map(
      (name) => `'a' | password_hash('md5', ${name}=${sample})`,
    ),
    `${sample} | vault('secret', 'salt')`,
    `'a' | vault(${sample}, ${sample}, ${sample})`,
  ])
  assert.deepEqual(crashes([...calls, ...slow]), [])
})

test('no test ends in an internal error', () => {
  const named = [...TESTS].filter(([name]) => /^\w/.test(name))
  assert.deepEqual(
    crashes(named.flatMap(([name, row]) => [...callsOf('is', name, row.params)])),
    [],
  )
})

test('no function, pure lookup or method of a date ends in an internal error', () => {
  const heads = [
    ...[...LOOKUP_PLUGINS].map((name) => `query('${name}', `),
    ...['now', 'range', 'dict', 'undef', 'cycler', 'lookup'].map((name) => `${name}(`),
    ...['strftime', 'replace', 'isoformat', 'astimezone'].map((name) => `day.${name}(`),
  ]
  const lists = ['', ...SAMPLES, ...INPUTS.flatMap((input) => SAMPLES.map((b) => `${input}, ${b}`))]
  const sums = SAMPLES.flatMap((sample) =>
    ['+', '-', '*', '/', '//', '<'].map((sign) => `(day - day.replace(day=1)) ${sign} ${sample}`),
  )
  const calls = heads.flatMap((head) => lists.map((list) => `${head}${list})`))
  assert.deepEqual(crashes([...calls, ...sums]), [])
})

test('no lookup of files, programs or hosts ends in an internal error', async () => {
  const names = 'env file template fileglob first_found unvault csvfile ini password url'.split(' ')
  const terms = SAMPLES.filter((sample) => !/day|192/.test(sample))
  const calls = [...names, 'inventory_hostnames'].flatMap((name) => [
    `query('${name}')`,
    ...[...terms, "'.'", "'x' * 5000"].map((term) => `query('${name}', ${term})`),
  ])
  calls.push(...['', 'none', '[]', NUL].map((term) => `query('pipe', ${term})`))
  const tasks = calls.map((call) => ({ debug: { msg: `{{ ${call} }}` }, ignore_errors: true }))
  const { exitCode, stderr, rows } = await runLocal({ plays: [{ tasks }] })
  assert.equal(exitCode, 0, stderr)
  assert.equal(rows.length, calls.length)
})

test.run()
