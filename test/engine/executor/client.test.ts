// Goal: whatever a host sends, no change is made twice or before the play has reached it. Method:
// the controller's side of one host, fed with messages that a runner might send.
import assert from 'node:assert/strict'
import { Leader } from '../../../agent/src/engine/executor/client.ts'
import type { Order, Report } from '../../../agent/src/engine/executor/messages.ts'
import { toGraph } from '../../../agent/src/engine/executor/serialize.ts'
import { MODULES } from '../../../agent/src/engine/modules/index.ts'
import type { Attempt } from '../../../agent/src/engine/run/module-run.ts'
import type { Try } from '../../../agent/src/engine/run/remote-runner.ts'
import { Turns } from '../../../agent/src/engine/run/targets/host-mutex.ts'
import { suite } from '../../harness.ts'
import { makeTask } from '../playbook/task.ts'

const test = suite('engine/executor/client')

const known = (status: 'ok' | 'changed'): Attempt => ({
  kind: 'known',
  status,
  fields: new Map(),
  diffs: [],
})

const step = (path: number): Try => ({
  task: { ...makeTask([path], 'copy'), module: MODULES.get('copy') },
  index: 0,
  kept: [],
  keep: () => undefined,
  took: () => undefined,
  here: () => Promise.resolve(known('ok')),
  release: async (visit) => (await visit?.take()) === true,
})

const told = (task: string, status: 'ok' | 'changed'): Report => {
  const what = { task, index: 0, what: 'try', error: undefined, tookMs: 1, facts: [] }
  return { told: toGraph({ ...what, attempt: known(status) }), batch: 1 }
}

function begin() {
  const orders: Order[] = []
  const left: string[] = []
  const turns = new Turns()
  const leader = new Leader({
    host: 'h',
    batch: 1,
    isAlone: false,
    visit: () => turns.visit('machine'),
    onUnheld: () => undefined,
    onLeft: (reason) => left.push(reason),
  })
  leader.meet((order) => orders.push(order))
  return { leader, orders, left, turns }
}

const statusOf = (attempt: Attempt) => (attempt.kind === 'known' ? attempt.status : attempt.kind)

test('a host changes something when the play has come to it, and not before', async () => {
  const { leader, orders } = begin()
  leader.hear(told('1', 'ok'))
  leader.hear({ wants: '2', index: 0, batch: 1 })
  assert.equal(statusOf(await leader.try(step(1))), 'ok')
  assert.deepEqual(orders, [])
  const changing = leader.try(step(2))
  await new Promise((resolve) => setImmediate(resolve))
  assert.deepEqual(orders, [{ go: 1, isStale: false }])
  leader.hear(told('2', 'changed'))
  assert.equal(statusOf(await changing), 'changed')
})

test('a host that stands elsewhere is left, and allowed nothing from then on', async () => {
  const { leader, orders, left } = begin()
  leader.hear({ wants: '3', index: 0, batch: 1 })
  assert.equal(statusOf(await leader.try(step(2))), 'ok')
  assert.deepEqual(left, ['it has reached a different task'])
  leader.hear({ wants: '3', index: 0, batch: 1 })
  assert.equal(statusOf(await leader.try(step(3))), 'ok')
  assert.deepEqual(orders, [])
})

test('what was seen before others changed the machine does not count', async () => {
  const { leader, left, turns } = begin()
  leader.hear(told('1', 'changed'))
  const other = turns.visit('machine')
  await other.take()
  other.end()
  assert.equal(statusOf(await leader.try(step(1))), 'ok')
  assert.deepEqual(left, ['others have changed its machine'])
})

test('a runner that goes while it changes something leaves its host unreachable', async () => {
  const { leader } = begin()
  leader.hear({ wants: '1', index: 0, batch: 1 })
  const changing = leader.try(step(1))
  await new Promise((resolve) => setImmediate(resolve))
  leader.leave('the connection closed', new Error('lost') as never)
  await assert.rejects(changing, { message: 'lost' })
})

test('what a host has begun to change is not done once more from here', async () => {
  const reports: Report[] = [
    { yours: '1', batch: 1 },
    { gone: 'it broke', batch: 1 },
  ]
  for (const report of reports) {
    const { leader } = begin()
    leader.hear({ wants: '1', index: 0, batch: 1 })
    const changing = leader.try(step(1))
    await new Promise((resolve) => setImmediate(resolve))
    leader.hear(report)
    await assert.rejects(changing, { code: 'TASK_FAILED' })
  }
})

test.run()
