// Goal: a cluster that is larger than any bench has room for is as quick as the goals want, and as
// quiet. Method: the simulator; NODES says how many, three hundred in the campaign.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { judge, runLarge } from './large.ts'

const NODES = Number(process.env['NODES'] ?? 40)

const test = suite('cluster/sim/large', {
  covers: ['agent/src/cluster/gossip', 'agent/src/cluster/identity', 'agent/src/cluster/protocol'],
  timeoutMs: 10_800_000,
})

test(`${NODES} members hear of changes and deaths in time, and hold nobody dead who lives`, () => {
  const found = runLarge({ seed, nodes: NODES, changes: 20, crashes: 3 })
  assert.deepEqual(judge(NODES, found), [])
})

test.run()
