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

/** Asserts that the nodes play only the mesh, and SLURM if they led it before or lead it now. */
async function reboot(...nodes: readonly TestNode[]): Promise<void> {
  const before = await cluster.leaderOf('slurm')
  await Promise.all(nodes.map((node) => node.restart()))
  await cluster.ready('shared')
  const leaders = [before, await cluster.leaderOf('slurm')]
  await untilCalm(cluster.first)
  const cost = new Cost(await countsOn(nodes))
  for (const node of nodes) {
    const allowed = leaders.includes(node) ? ['mesh', 'slurm'] : ['mesh']
    const others = cost.roles('plays', node).filter((role) => !allowed.includes(role))
    assert.deepEqual(others, [], JSON.stringify(cost.counts, null, 1))
  }
}

async function runJob(): Promise<void> {
  const job = 'runuser -l ann -c \'srun -N3 sh -c "touch ran; hostname"\''
  const names = (await cluster.first.read(job)).trim().split('\n')
  assert.deepEqual(names.toSorted(), cluster.up.map(({ name }) => name).toSorted())
}

test('a worker plays only the mesh after a boot, and runs a job', async () => {
  const leader = await cluster.leaderOf('slurm')
  await reboot(cluster.up.findLast((node) => node !== leader) as TestNode)
  await runJob()
})

test('when all boot one after another, only a leader plays its role', async () => {
  for (const node of cluster.up) await reboot(node)
  await runJob()
})

test('so it is when all boot at once, and a dry run then finds nothing to do', async () => {
  await reboot(...cluster.up)
  await runJob()
  await assertNothingPending(cluster.first)
})

test.run()
