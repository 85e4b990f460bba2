// Templates whose result depends on the controller or on the task around them. The expected values
// are those of ansible-core 2.19.
import assert from 'node:assert/strict'
import { evaluate, render } from '../../../agent/src/engine/template/template.ts'
import { str } from '../../../agent/src/shared/value/python.ts'
import { Sealed, Undefined } from '../../../agent/src/shared/value/value.ts'
import { suite } from '../../harness.ts'
import { runLocal } from '../playbook/local.ts'

const test = suite('engine/template/controller')

const AT = { file: 'test', line: 1, column: 1 }

async function messages(
  tasks: readonly object[],
  files: Record<string, string> = {},
): Promise<unknown[]> {
  const { exitCode, stdout, stderr, rows } = await runLocal({ files, plays: [{ tasks }] })
  assert.equal(exitCode, 0, stdout + stderr)
  return rows.map(({ result }) => result['msg'])
}

const show = (expression: string): object => ({ debug: { msg: `{{ ${expression} }}` } })

const TREE = { 'a/x.ini': '', 'a/.y.ini': '', 'b/z.ini': '', 'b/sub.ini/w': '', '.c/v.ini': '' }

test('the lookup fileglob matches a hidden file only by a leading dot', async () => {
  const tasks = ['a/*', 'a/.*'].map((glob) => show(`q('fileglob', '${glob}') | map('basename')`))
  assert.deepEqual(await messages(tasks, TREE), [['x.ini'], ['.y.ini']])
})

test('the filter fileglob lists files, with wildcards in any part of the path', async () => {
  const tasks = ['*/*.ini', 'none/*'].map((glob) =>
    show(`(folder ~ '/${glob}') | fileglob | map('relpath', folder) | sort`),
  )
  assert.deepEqual(await messages(tasks, TREE), [['a/x.ini', 'b/z.ini'], []])
})

test('a variable ansible_managed wins over the default, and is no format', async () => {
  const vars = { ansible_managed: '%Y {file} from {{ template_path }}' }
  const tasks = [
    { template: { src: 'head.j2', dest: '{{ folder }}/out' }, vars },
    show("lookup('file', 'out')"),
    { ...show("lookup('template', 'head.j2')"), vars },
    show("lookup('template', 'head.j2')"),
  ]
  const [, ...shown] = await messages(tasks, { 'head.j2': '# {{ ansible_managed }}' })
  const own = '# %Y {file} from head.j2'
  assert.deepEqual(shown, [own, own, '# Ansible managed'])
})

test('an argument whose statements print only omit is left out', async () => {
  const msg = '{% if false %}a{% else %}{{ omit }}{% endif %}\n'
  assert.deepEqual(await messages([{ debug: { msg } }]), ['Hello world!'])
})

test('a template written in the term of a lookup is rendered, and what it inserts is not', async () => {
  const tasks = [
    { command: 'cat {{ folder }}/braces', register: 'said' },
    show("lookup('list', 'got {{ said.stdout }}')"),
    show("lookup('list', said.stdout)"),
  ]
  const [, ...shown] = await messages(tasks, { braces: '{{ 6 * 7 }}' })
  assert.deepEqual(shown, ['got {{ 6 * 7 }}', '{{ 6 * 7 }}'])
})

test('the lookup env finds only variables, and password needs a path', async () => {
  const tasks = [
    show("lookup('env', 'constructor')"),
    show("lookup('password', none, errors='ignore') is none"),
  ]
  assert.deepEqual(await messages(tasks), ['', true])
})

test('with_first_found skips only the undefined members of a list in a variable', async () => {
  const task = {
    set_fact: { found: '{{ item | basename }}' },
    with_first_found: [{ files: '{{ names }}', skip: true }],
    vars: { names: ['{{ nothing }}.yml', 'default.yml'] },
  }
  const [, found] = await messages([task, show('found')], { 'default.yml': '' })
  assert.equal(found, 'default.yml')
})

test('the lookup csvfile fails without a key', async () => {
  const task = show("lookup('csvfile', file='a.csv', errors='ignore') is none")
  assert.deepEqual(await messages([task], { 'a.csv': '' }), [true])
})

test('the lookup ini fails for a key that its section has twice', async () => {
  const tasks = ['false', 'true'].map((flag) =>
    show(`q('ini', 'port', file='a.ini', case_sensitive=${flag}, errors='ignore')`),
  )
  assert.deepEqual(await messages(tasks, { 'a.ini': '[global]\nport=1\nPort=2\n' }), [[], ['1']])
})

test('vault_encrypted is true for a value from a vault, and false for another', () => {
  const sealed = new Sealed('cipher', AT, () => 'opened text')
  const context = { scope: { lookup: () => render(sealed, context) } }
  const both = evaluate("[secret is vault_encrypted, 'plain' is vault_encrypted]", AT, context)
  assert.deepEqual(both, [true, false])
})

test('a datetime without an offset is local time, also where the clocks change', () => {
  const [spring, autumn] = [Date.UTC(2026, 2, 29, 1), Date.UTC(2026, 9, 25, 1)]
  const context = {
    scope: { lookup: () => new Undefined('') },
    now: () => 1_780_000_000_000,
    zone: (ms: number) =>
      ms >= spring && ms < autumn
        ? { offsetMinutes: 120, name: 'CEST' }
        : { offsetMinutes: 60, name: 'CET' },
  }
  for (const [expression, expected] of [
    ['now().timestamp()', '1780000000.0'],
    ["('2026-01-01 01:00:00' | to_datetime).timestamp()", '1767225600.0'],
    ["('2026-03-29 02:30:00' | to_datetime).timestamp()", '1774747800.0'],
    ["('2026-03-29 12:00:00' | to_datetime).strftime('%s')", '1774778400'],
    ["('2026-10-25 02:30:00' | to_datetime).timestamp()", '1792888200.0'],
    ["('2026-07-01 Z' | to_datetime('%Y-%m-%d %z')).astimezone()", '2026-07-01 02:00:00+02:00'],
    ["'2026 CEST' | to_datetime('%Y %Z')", '2026-01-01 00:00:00'],
    ["'%H %z %Z' | strftime(0)", '01 +0100 CET'],
    ["now(fmt='%H|%z')", '22|'],
  ] as const) {
    assert.equal(str(evaluate(expression, AT, context)), expected, expression)
  }
})

test.run()
