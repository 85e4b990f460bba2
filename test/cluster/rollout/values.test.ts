// Published values, and the probe's "still working".
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { whileFetching } from '../../../agent/src/cluster/agent/role-inputs.ts'
import type { KnownNode } from '../../../agent/src/cluster/placement/directory.ts'
import type { PlacedMember } from '../../../agent/src/cluster/placement/placement.ts'
import type { RoleWork } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { Probe } from '../../../agent/src/cluster/rollout/readiness.ts'
import { PublishedValues } from '../../../agent/src/cluster/rollout/values.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'
import { written } from '../slow-disk.ts'

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-values-'))
process.on('exit', () => rmSync(folder, { recursive: true }))
const test = suite('cluster/rollout/values')

const WORK = { role: 'web', service: { publish: '/publish' } } as RoleWork
const node = (name: string, state = 'up') => ({ id: name, name, state }) as KnownNode
const member = (id: string, values?: string) =>
  ({ id, details: { cluster: { roles: { web: { values } } } } }) as unknown as PlacedMember

function valuesOf(name: string, printed: string[] = []) {
  const clock = handClock()
  const values = new PublishedValues({
    clock,
    file: join(folder, name),
    self: 'a',
    run: async () => printed.shift() ?? Promise.reject(new Error('exit code 1')),
    isConverging: () => false,
    onChange: () => undefined,
  })
  return { clock, values }
}

test('status is shown and not given to playbooks; a program that fails leaves the last values', async () => {
  const large = JSON.stringify({ text: 'x'.repeat(9000) })
  const { clock, values } = valuesOf('own', ['{"joined":true,"status":"fine"}', '[]', large])
  values.watch([WORK])
  await clock.pass(0)
  assert.deepEqual(values.report('web'), { values: '{"joined":true}', status: 'fine' })
  for (const reason of [/one JSON object/, /more than 8192 bytes/, /exit code 1/]) {
    await clock.pass(60_000)
    assert.match(values.report('web').status ?? '', reason)
    assert.deepEqual(values.byName('web', [node('a')]), { a: { joined: true } })
  }
})

test('background artifacts stay on the node, and do not count towards the limit', async () => {
  const many = Array.from({ length: 800 }, (_, at) => String(at).padStart(64, '0'))
  const printed = JSON.stringify({ joined: true, background_artifacts: [...many, '../x'] })
  const { clock, values } = valuesOf('background', [printed])
  values.watch([WORK])
  await clock.pass(0)
  assert.deepEqual(values.report('web'), { values: '{"joined":true}' })
  assert.deepEqual(values.backgroundArtifacts('web'), many)
})

test("a transfer is shown by its node-local name, else with the role's message", () => {
  const { values } = valuesOf('names')
  values.take('web', '{"artifact_names":{"aa":"demo","bb":1}}')
  assert.deepEqual(values.report('web'), { values: '{}' })
  const shown = (own: object, sha256: string, isFault = false) =>
    whileFetching(own, sha256, values.artifactName('web', sha256), {
      message: isFault ? 'lost' : '40 %',
      isFault,
    }).message
  assert.equal(shown({ message: 'starting' }, 'aa'), 'demo: fetching, 40 %')
  assert.equal(shown({ message: 'ml: fetching' }, 'bb'), 'ml: fetching, 40 %')
  assert.equal(shown({}, 'bb'), 'fetching the artifact bb, 40 %')
  assert.equal(shown({}, 'aa', true), 'cannot fetch demo: lost')
  assert.equal(shown({ message: 'broken', isOverdue: true }, 'aa'), 'broken')
})

test('the values of a node that is down outlast a restart, and end when it has left', async () => {
  const members = [member('b', '{"x":1}'), member('c', 'no JSON')]
  valuesOf('others').values.remember(['web'], members, [node('b'), node('c')])
  await written()
  const { values } = valuesOf('others')
  values.remember(['web'], [], [node('b', 'down')])
  assert.deepEqual(values.byName('web', [node('b'), node('c')]), { b: { x: 1 } })
  values.remember(['web'], members, [node('b', 'left')])
  assert.deepEqual(values.byName('web', [node('b')]), {})
})

test("a role's own value named protection stays a value", () => {
  const { values } = valuesOf('protection')
  for (const text of ['{"protection":"on"}', '{"protection":{"level":2}}']) {
    values.take('web', text)
    assert.equal(values.report('web').values, text)
  }
  values.take('web', '{"protection":{"last_good":{"dump":5}}}')
  assert.equal(values.report('web').values, '{}')
  assert.equal(values.report('web').lastGood?.['dump'], 5)
})

test('long work is never overdue, and a failure is after 90 s', async () => {
  const clock = handClock()
  let answer: string | { reason: string; isFault: boolean } = { reason: 'building', isFault: false }
  const probe = new Probe(
    clock,
    async () => answer,
    () => undefined,
  )
  probe.start()
  await clock.pass(600_000)
  assert.deepEqual(probe.readiness, { isReady: false, message: 'building' })
  answer = 'broken'
  await clock.pass(120_000)
  assert.deepEqual(probe.readiness, { isReady: false, message: 'broken', isOverdue: true })
})

test.run()
