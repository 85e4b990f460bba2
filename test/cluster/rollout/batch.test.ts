// Which of a node's steps it publishes while it applies a change without a play.
import assert from 'node:assert/strict'
import type { RoleReport } from '../../../agent/src/cluster/node/published.ts'
import { BATCH_MS, ReportBatch } from '../../../agent/src/cluster/rollout/batch.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'

const test = suite('cluster/rollout/batch')

const ready = (version: string): RoleReport => ({ version, state: 'ok', isReady: true })
const WORKING: RoleReport = { version: '2', state: 'ok', isReady: false, message: 'making homes' }
const WAITING: RoleReport = { version: '1', state: 'waiting', code: 'waiting-for-role' }
const BEFORE = { users: ready('1'), shared: ready('1') }

function converged() {
  const [clock, seen] = [handClock(), { changes: 0 }]
  const batch = new ReportBatch(clock, () => seen.changes++)
  const next = (reports: Record<string, RoleReport>, roles = Object.keys(reports)) =>
    Object.fromEntries(batch.next(new Map(Object.entries(reports)), roles))
  assert.deepEqual(next(BEFORE), BEFORE)
  return { clock, seen, next }
}

test('the earlier version stays published until all roles are ready with the new one', () => {
  const { next } = converged()
  assert.deepEqual(next({ users: WORKING, shared: WAITING }), BEFORE)
  assert.deepEqual(next({ users: ready('2'), shared: WORKING }), BEFORE)
  const after = { users: ready('2'), shared: ready('2') }
  assert.deepEqual(next(after), after)
})

test('a slow change says what it waits for, and the next is batched again', async () => {
  const { clock, seen, next } = converged()
  const slow = { users: ready('2'), shared: WORKING }
  assert.deepEqual(next(slow), BEFORE)
  await clock.pass(BATCH_MS)
  assert.deepEqual([seen.changes, next(slow)], [1, slow])
  const after = next({ users: ready('2'), shared: ready('2') })
  assert.deepEqual(next({ users: { ...WORKING, version: '3' }, shared: ready('3') }), after)
})

test('a failure, a play, an outage and a role without receipts show at once', () => {
  const reports: readonly RoleReport[] = [
    { ...WORKING, isOverdue: true },
    { ...WORKING, isOutage: true },
    { ...WORKING, version: '1' },
    { version: '2', state: 'applying' },
    { version: '2', state: 'failed' },
  ]
  for (const shared of reports)
    assert.deepEqual(converged().next({ users: WORKING, shared }), { ...BEFORE, shared })
  assert.deepEqual(converged().next({ users: WORKING }, []), { users: WORKING })
})

test.run()
