// A node that is switched on again plays only the mesh, and works. The tests count plays by the
// agents' counters, which start at zero.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { assertNothingPending, Cost, countsOn, untilCalm } from './costs.ts'
import { Environments } from './environments.ts'
import type { TestNode } from './nodes.ts'

const test = labSuite('lab/boot-plays', { timeoutMs: 900_000, campaign: true })

let cluster: Cluster

test.before(async () => {
  cluster = await Cluster.start(3, 'users,shared,slurm')
  await cluster.join(...cluster.started.nodes)
  await (await Environments.on(cluster.first, cluster)).operated('user add ann')
  await cluster.ready('slurm')
  await untilCalm(cluster.first)
})
test.after(() => cluster.started.remove())

/** Returns the roles other than the mesh that the node has played since. */
async function reboot(node: TestNode): Promise<string[]> {
  await node.restart()
  for (const role of ['shared', 'slurm']) await cluster.ready(role)
  await untilCalm(node)
  const counts = await countsOn([node])
  return new Cost(counts).roles('plays', node).filter((role) => role !== 'mesh')
}

async function runJob(): Promise<void> {
  const job = 'runuser -l ann -c \'srun -N3 sh -c "touch ran; hostname"\''
  const names = (await cluster.first.read(job)).trim().split('\n')
  assert.deepEqual(names.toSorted(), cluster.up.map(({ name }) => name).toSorted())
}

test('a worker plays only the mesh after a boot, and runs a job', async () => {
  const leader = await cluster.leaderOf('slurm')
  assert.deepEqual(await reboot(cluster.up.findLast((node) => node !== leader) as TestNode), [])
  await runJob()
})

test('when all boot one after another, only a leader plays its role', async () => {
  for (const node of cluster.up) {
    const wasLeader = (await cluster.leaderOf('slurm')) === node
    const others = (await reboot(node)).filter((role) => !wasLeader || role !== 'slurm')
    assert.deepEqual(others, [], node.name)
  }
  await runJob()
  await assertNothingPending(cluster.first)
})

test.run()
