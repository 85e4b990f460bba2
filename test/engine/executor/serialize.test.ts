// Goal: what one runner sends is what the other gets, and a host can send nothing but data. Method:
// values and plays there and back; messages as a bad host would write them.
import assert from 'node:assert/strict'
import { readTold } from '../../../agent/src/engine/executor/messages.ts'
import { fromGraph, toGraph } from '../../../agent/src/engine/executor/serialize.ts'
import { MODULES } from '../../../agent/src/engine/modules/index.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import {
  float,
  OMIT,
  Sealed,
  Template,
  Timestamp,
  Unknown,
} from '../../../agent/src/shared/value/value.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/executor/serialize')

const at = { file: 'play.yml', line: 1, column: 2 }

/** As it comes over the connection. */
function there<T>(value: T, whom: 'controller' | 'host' = 'controller'): T {
  return fromGraph(JSON.parse(JSON.stringify(toGraph(value))), whom) as T
}

test('every value comes back as it was', () => {
  const values = [
    null,
    undefined,
    true,
    -0,
    Number.POSITIVE_INFINITY,
    12n,
    'a text that is longer than a short one',
    float(3),
    new Timestamp('2026-01-01', true),
    new Unknown('why', 'where'),
    Buffer.from([0, 255]),
    new Map<unknown, unknown>([[1, ['a', { b: undefined }]]]),
    new Template('{{ x }}', at),
    new ClusterError('TASK_FAILED', 'it did not', { hint: 'try', where: at }),
  ]
  assert.deepEqual(there(values), values)
  assert.equal(there(OMIT), OMIT)
  assert.equal(there(MODULES.get('copy')), MODULES.get('copy'))
})

test('one thing that stands in two places is one thing again', () => {
  const vars = new Map([['a', 1]])
  const sent = there({ role: { vars }, layers: [{ vars }] })
  assert.equal(sent.role.vars, sent.layers[0]?.vars)
})

test('what came out of a vault stays with the controller', () => {
  const vars = new Map<string, unknown>([
    ['sealed', new Sealed('cipher', at, () => 'hunter2')],
    ['read', 'hunter3'],
  ])
  const text = JSON.stringify(toGraph({ vars, name: 'plain' }, (word) => word === 'hunter3'))
  assert.doesNotMatch(text, /cipher|hunter/)
  const [value] = (fromGraph(JSON.parse(text), 'controller') as { vars: typeof vars }).vars.values()
  assert.throws(() => (value as Sealed).open(), { message: 'what a vault holds' })
})

test('a host sends no templates, modules or secrets, and no other shapes', () => {
  for (const value of [
    new Template('{{ x }}', at),
    MODULES.get('copy'),
    new Sealed('', at, String),
  ]) {
    assert.throws(() => there(value, 'host'))
  }
  const told = { task: '1', index: 0, what: 'try', error: undefined, facts: [] }
  const good = { kind: 'known', status: 'ok', fields: new Map(), diffs: [] }
  assert.equal(readTold({ ...told, attempt: good }).attempt?.kind, 'known')
  const bad = [
    { ...told, attempt: { ...good, status: 'released' } },
    { ...told, attempt: { ...good, fields: 'text' } },
    { ...told, attempt: { ...good, diffs: 3 } },
    { ...told, attempt: good, facts: [{ values: new Map([[1, 2]]) }] },
    null,
  ]
  for (const value of bad) assert.throws(() => readTold(value))
  const polluted = {
    root: [0] as [number],
    things: [['o', 0, 1]] as const,
    shapes: [['__proto__']],
  }
  assert.throws(() => fromGraph(polluted, 'host'))
})

test('the keys of what a host tells are a list, and nothing that claims a length', () => {
  const claiming = JSON.parse('{"root":[0],"things":[["o",0]],"shapes":[{"length":1000}]}')
  assert.throws(() => fromGraph(claiming, 'host'), /a shape/)
})

test('a host tells no value that never ends', () => {
  const told = { task: '1', index: 0, what: 'try', error: undefined, facts: [] }
  const good = { kind: 'known', status: 'ok', diffs: [] }
  const read = (value: unknown) =>
    readTold({ ...told, attempt: { ...good, fields: new Map([['x', value]]) } })
  const itself: unknown[] = []
  itself.push(itself)
  let doubled: unknown[] = []
  for (let at = 0; at < 60; at++) doubled = [doubled, doubled]
  for (const value of [itself, doubled, { plain: 'object' }, Buffer.from('bytes'), undefined]) {
    assert.throws(() => read(value))
  }
  assert.ok(read([1, ['text', new Map([['y', null]])]]))
})

test.run()
