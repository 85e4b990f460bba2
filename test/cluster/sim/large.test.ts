// Goal: a cluster too large to benchmark with real processes meets the latency and traffic goals.
// Method: the simulator with NODES members, three hundred in the campaign.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { judge, runLarge } from './large.ts'

const NODES = Number(process.env['NODES'] ?? 40)

const test = suite('cluster/sim/large', { timeoutMs: 10_800_000 })

test(`${NODES} members learn of changes and deaths in time, with no false deaths`, () => {
  const found = runLarge({ seed, nodes: NODES, changes: 20, crashes: 3 })
  assert.deepEqual(judge(NODES, found), [])
})

test.run()
