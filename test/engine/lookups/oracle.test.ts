// Options of lookups and filters against the recorded results of ansible-core (oracle/generate.py).
// A call that differs must be listed in oracle/differences.json, with its result here.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { suite } from '../../harness.ts'
import { runLocal } from '../playbook/local.ts'

const test = suite('engine/lookups/oracle')

type ByCall = Readonly<Record<string, unknown>>

interface Differences {
  /** Ansible ignores or implements the argument; the value is part of the error here. */
  readonly refused: Readonly<Record<string, string>>
  /** Ansible ignores the argument or fails; the value is the result here. */
  readonly honoured: ByCall
}

interface Report {
  readonly plays: { tasks: { hosts: Record<string, { failed?: boolean; msg: unknown }> }[] }[]
}

const read = (name: string): string =>
  readFileSync(join(import.meta.dirname, 'oracle', name), 'utf8')

const FAILS = { fails: true }
const answers = JSON.parse(read('answers.json')) as ByCall
const { refused, honoured } = JSON.parse(read('differences.json')) as Differences
const calls = read('calls.txt').trimEnd().split('\n')
const results = new Map<string, unknown>()
const errors = new Map<string, string>()

test.before(async () => {
  const tasks = calls.map((call) => ({ debug: { msg: `{{ [${call}] }}` }, ignore_errors: true }))
  const files = JSON.parse(read('files.json')) as Record<string, string>
  const tried = await runLocal({ files, plays: [{ vars: { v: 'V' }, tasks }] })
  assert.equal(tried.exitCode, 0, tried.stderr)
  const [play] = (JSON.parse(tried.stdout) as Report).plays
  for (const [index, call] of calls.entries()) {
    const { failed, msg } = play?.tasks[index]?.hosts['h'] ?? { msg: [] }
    results.set(call, failed === true ? FAILS : (msg as unknown[])[0])
    if (failed === true) errors.set(call, String(msg))
  }
})

test('every call has the result of ansible-core, or its listed one', () => {
  assert.deepEqual(Object.keys(answers), calls, 'run make oracle')
  const wrong = calls.flatMap((call) => {
    const listed = call in honoured ? honoured : answers
    const expected = JSON.stringify(call in refused ? FAILS : listed[call])
    const actual = JSON.stringify(results.get(call))
    return actual === expected ? [] : [`${call}: ${errors.get(call) ?? actual}, not ${expected}`]
  })
  assert.equal(wrong.join('\n'), '')
})

test('a refusal names the argument', () => {
  for (const [call, words] of Object.entries(refused)) {
    assert.ok(errors.get(call)?.includes(words), `${call}: ${errors.get(call)}`)
  }
})

test('every listed call differs from ansible-core', () => {
  for (const call of [...Object.keys(refused), ...Object.keys(honoured)]) {
    assert.ok(call in answers, call)
    assert.notDeepEqual(results.get(call), answers[call], call)
  }
})

test.run()
