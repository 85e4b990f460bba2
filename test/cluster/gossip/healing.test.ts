// Goal: members find each other again after combined faults. Method: fixed scenarios in the
// simulator.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/healing')

test('a partition heals after a power cut, even without beacons', () => {
  // The first node is the only hint, and it never returns.
  const stage = new Stage(5, { hasNoBeacons: true })
  const [first, ...others] = stage.world.nodes.slice(0, 5)
  if (first !== undefined) stage.world.kill(first)
  stage.world.network.split([1, 2], [3, 4])
  stage.pass(30_000)
  for (const node of others) stage.world.kill(node)
  stage.world.network.heal()
  for (const node of others) stage.world.start(node)
  stage.pass(20_000)
  assert.deepEqual(
    [1, 2, 3, 4].map((index) => stage.listed(index)),
    [4, 4, 4, 4],
  )
})

test('with two members, neither declares the other dead while it receives from it', () => {
  const stage = new Stage(2)
  stage.world.network.cut(0, 1)
  // The other node receives nothing, probes for about 12 s, and then goes silent.
  stage.pass(16_000)
  assert.deepEqual([stage.listed(0), stage.listed(1)], [2, 1])
  stage.pass(16_000)
  assert.equal(stage.listed(0), 1)
  stage.world.network.heal()
  stage.pass(10_000)
  assert.deepEqual([stage.listed(0), stage.listed(1)], [2, 2])
})

test.run()
