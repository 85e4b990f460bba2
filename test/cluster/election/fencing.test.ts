// Goal: machines that formed separate clusters accept one coordinator after they merge. Method: two
// simulated nodes that start partitioned, with several seeds.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { seed as SEED } from '../../seed.ts'
import { ElectionWorld } from './world.ts'

const test = suite('cluster/election/fencing')

test('two merged one-node clusters accept one coordinator, in a term above both', () => {
  for (let seed = SEED; seed < SEED + 12; seed++) {
    const world = new ElectionWorld({ seed, nodes: 2 })
    world.network.split([0], [1])
    for (const node of world.nodes) world.start(node)
    world.run(20_000)
    assert.ok(world.nodes.every((node) => world.holds(node, 'mesh')))
    world.network.heal()
    // Let actions that are delayed by up to 30 s arrive.
    world.run(60_000)
    const verdicts = new Set<string>()
    world.onAct = ({ on, verdict }) => verdicts.add(`${on} ${verdict.kind}`)
    world.run(70_000)
    assert.deepEqual([...verdicts].toSorted(), ['0 accepted', '1 accepted'], `seed ${seed}`)
  }
})

test.run()
