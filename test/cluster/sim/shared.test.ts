// Goal: a cluster too large to simulate with full nodes meets the latency and traffic goals.
// Method: NODES members that share one table, 1,000 and 10,000 in the campaigns.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { judge, runLarge } from './large.ts'
import { runShared } from './shared.ts'

const NODES = Number(process.env['NODES'] ?? 300)

const test = suite('cluster/sim/shared', { timeoutMs: 10_800_000 })

test(`${NODES} members that share a table learn of changes and deaths in time`, () => {
  const found = runShared({ seed, nodes: NODES, changes: 10, crashes: 5 })
  assert.deepEqual(judge(NODES, found), [])
})

test('members that share a table match full nodes in latency and traffic', () => {
  const trial = { seed, nodes: 20, changes: 10, crashes: 5 }
  const [whole, shared] = [runLarge(trial), runShared(trial)]
  const told = JSON.stringify([whole, shared])
  for (const name of ['changeP99Ms', 'crashP50Ms', 'bytesPerSecond'] as const) {
    assert.ok(shared[name] < 1.5 * whole[name] && whole[name] < 1.5 * shared[name], told)
  }
})

test.run()
