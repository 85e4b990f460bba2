// The parts of the targets' runner that need neither Ansible nor a container.
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { ROOT } from '../../../tooling/paths.ts'
import { suite } from '../../harness.ts'
import { compare, covers, knownOf, problemsOf } from './compare.ts'
import { replaceRefused } from './refusals.ts'
import { TARGETS } from './targets.ts'

const test = suite('engine/targets')
const folder = mkdtempSync(join(tmpdir(), 'cluster-os-targets-'))
test.after(() => rmSync(folder, { recursive: true }))

const flat = (text: string): string => text.replaceAll(/\s+/g, ' ')

test('each known difference quotes the manual', () => {
  const pages = ['ansible-differences.md', 'unsupported.md']
  const manual = flat(
    pages.map((page) => readFileSync(join(ROOT, 'docs/reference/playbooks', page), 'utf8')).join(),
  )
  const targets = readdirSync(join(import.meta.dirname, 'known')).map((name) =>
    basename(name, '.json'),
  )
  assert.deepEqual(
    targets.filter((target) => !TARGETS.includes(target)),
    [],
  )
  const reasons = new Set(targets.flatMap((target) => Object.keys(knownOf(target))))
  assert.ok(reasons.size > 0)
  assert.deepEqual(
    [...reasons].filter((reason) => !manual.includes(flat(reason))),
    [],
  )
})

function written(name: string, events: readonly object[]): string {
  const file = join(folder, name)
  writeFileSync(file, events.map((event) => JSON.stringify(event)).join('\n'))
  return file
}

const result = (place: string, status: string, action = 'assert') => ({
  event: 'result',
  name: `[sample/t.yml:${place}]! title`,
  status,
  action,
})

test('a task differs by its status, unless Ansible fails it too', () => {
  const theirs = written('theirs', [
    result('1', 'ok', 'copy'),
    result('2#1', 'ok'),
    result('2#2', 'ok'),
    result('3#1', 'failed'),
    result('4#1', 'ok'),
    result('5#1', 'ok'),
  ])
  const ours = written('ours', [
    result('1', 'changed', 'copy'),
    result('2#1', 'ok'),
    result('2#2', 'failed'),
    result('3#1', 'ok'),
    result('4#1', 'ok'),
    { event: 'exit', code: 70, stderr: 'a bug' },
  ])
  const comparison = compare('sample', theirs, ours)
  assert.deepEqual([comparison.passed, comparison.asserts], [1, 3])
  assert.deepEqual(
    problemsOf(comparison).map((line) => line.trim()),
    [
      'exit code 70: a bug',
      't.yml:1 changed, not ok: title',
      't.yml:2#2 failed, not ok: title',
      't.yml:5#1 not reached, not ok: title',
    ],
  )
})

test('a range of lines covers the tasks of its own file', () => {
  const places = ['a.yml:9', 'a.yml:10', 'a.yml:20#3', 'a.yml:21', 'b.yml:15']
  assert.deepEqual(
    places.filter((place) => covers('a.yml:10-20', place)),
    ['a.yml:10', 'a.yml:20#3'],
  )
})

test('a refused task is replaced by a failure, and keeps its condition and register', () => {
  const file = join(folder, 'tasks.yml')
  const next = '- name: "[t.yml:9]!"\n  ping:\n'
  writeFileSync(file, `- name: "[t.yml:1]!"\n  cpy:\n    src: a\n  when: x\n  register: r\n${next}`)
  assert.ok(replaceRefused(`error: no cpy\n  at ${file}:2:3\n`, (path) => path))
  const failure = '  fail: {msg: !unsafe "refused at load: no cpy"}'
  assert.equal(
    readFileSync(file, 'utf8'),
    `- name: "[t.yml:1]!"\n${failure}\n  when: x\n  register: r\n${next}`,
  )
})

test.run()
