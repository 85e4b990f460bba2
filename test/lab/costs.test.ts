// A change costs a worker the same plays at 3 nodes and at 10. The tests count; none takes a time.
import assert from 'node:assert/strict'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { namesOn } from './agents.ts'
import { Cluster } from './cluster.ts'
import { assertNothingPending, costOf, pendingChanges, untilCalm } from './costs.ts'
import { Environments } from './environments.ts'
import { converge } from './kubernetes.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/costs', { timeoutMs: 1_700_000, campaign: true })

let cluster: Cluster
let operator: Environments

test.before(async () => {
  cluster = await Cluster.start(11, 'users,shared,slurm,accounting')
  await cluster.join(...cluster.started.nodes.slice(0, 3))
  operator = await Environments.on(cluster.first, cluster)
})
test.after(() => cluster.started.remove())

async function grow(size: number): Promise<void> {
  await cluster.joinAsWorkers(...cluster.started.nodes.slice(cluster.up.length, size))
  await untilListed(cluster.up.length)
  await converge(cluster.first)
}

const untilListed = (count: number, state = 'alive') =>
  until(`${count} ${state}`, async () => (await namesOn(cluster.first, state)).length === count)

/** The nodes that lead no service. */
async function workers(): Promise<TestNode[]> {
  const leaders = [await cluster.leaderOf('slurm'), await cluster.leaderOf('accounting')]
  return cluster.up.filter((node) => !leaders.includes(node))
}

const daemons = () =>
  Promise.all(cluster.up.map((node) => node.read('systemctl show -P MainPID slurmd slurmctld')))

for (const size of [3, 10]) {
  test(`${size} nodes: a new user starts no play and no visit`, async () => {
    await grow(size)
    await untilCalm(cluster.first)
    const before = await daemons()
    const cost = await costOf(cluster, () => operator.operated(`user add user${size}`))
    for (const node of cluster.up) {
      cost.assert('plays', node, [])
      cost.assert('visits', node, [])
    }
    assert.deepEqual(await daemons(), before)
    await cluster.first.read(`runuser -l user${size} -c 'srun -N${size} touch ran'`)
  })

  test(`${size} nodes: a change of one role's vars plays it and those after it`, async () => {
    const vars = `{shared_reserve: ${size}%}`
    const cost = await costOf(cluster, () => operator.configure(['roles', 'shared', 'vars'], vars))
    for (const node of await workers()) {
      for (const counter of ['plays', 'visits'] as const)
        cost.assert(counter, node, ['shared', 'slurm'])
    }
  })

  test(`${size} nodes: a new coordinator starts nothing`, async () => {
    const from = await cluster.coordinatorOf('users')
    const to = cluster.up.find((node) => node !== from) as TestNode
    const cost = await costOf(cluster, () => cluster.coordinate('users', to))
    for (const node of cluster.up) cost.assert('visits', node, [])
  })

  test(`${size} nodes: one more starts no play and no visit on the others`, async () => {
    const old = [...cluster.up]
    const cost = await costOf(cluster, () => grow(size + 1))
    for (const node of old) {
      cost.assert('plays', node, [])
      cost.assert('visits', node, [])
    }
    const reloads = await cluster.up.at(-1)?.read("journalctl _PID=1 | grep 'Reload requested'")
    assert.ok(reloads !== undefined && reloads.split('\n').length <= 3, reloads)
  })

  test(`${size} nodes: a worker that is taken for dead and returns starts no play`, async () => {
    const { container, name } = cluster.up.at(-1) as TestNode
    const leader = await cluster.leaderOf('slurm')
    const cost = await costOf(cluster, async () => {
      await $`docker pause ${container}`
      await untilThere(leader, `sinfo -h -n ${name} -o %E | grep 'cluster-os: down'`)
      await $`docker unpause ${container}`
      await untilThere(leader, `sinfo -h -p all -n ${name} -o %E | grep -x none`)
      await untilListed(cluster.up.length)
    })
    for (const node of cluster.up) cost.assert('plays', node, [])
  })

  test(`${size} nodes: the death of SLURM's leader starts no play on a worker`, async () => {
    await cluster.ready('slurm', ({ copies }) => copies === 3)
    const leader = await cluster.leaderOf('slurm')
    const cost = await costOf(cluster, async () => {
      await cluster.kill(leader)
      await cluster.ready('slurm', (service) => service.leader !== leader.name)
    })
    for (const node of await workers()) cost.assert('plays', node, [])
    const successor = await cluster.leaderOf('slurm')
    assert.equal(await successor.read('systemctl show -P NRestarts slurmctld'), '0')
    await successor.read(`runuser -l user${size} -c 'srun true'`)
    await cluster.restart(leader)
    cluster.up = cluster.started.nodes.slice(0, cluster.up.length)
    await untilListed(cluster.up.length)
    await assertNothingPending(cluster.first)
  })
}

test('the closing dry run finds an input that a receipt has missed', async () => {
  const digest = await cluster.desired.push('unread', cluster.first)
  await operator.configure(['roles', 'unread'], `{bundle: '${digest}'}`)
  await operator.operated('user add unseen')
  const found = await pendingChanges(cluster.first)
  assert.equal(found.length, cluster.up.length, found.join('\n'))
  for (const line of found) assert.match(line, /^unread on .*Write the number of accounts/)
})

test.run()
