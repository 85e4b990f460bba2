// Members whose play takes longer than the 30 s that a round waits once the next one is due.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { labSuite } from '../harness.ts'
import { DEADLINE_MS, until, untilThere } from './agents.ts'
import { Cluster } from './cluster.ts'
import type { TestNode } from './nodes.ts'

const test = labSuite('lab/slow-members', {
  campaign: true,
  covers: [
    'agent/src/cluster/bundles',
    'agent/src/cluster/config',
    'agent/src/cluster/reconciler',
    'agent/src/cluster/rollout',
  ],
  timeoutMs: 1_200_000,
})

/** They differ, so that one member finishes while the other is being waited for. */
const SECONDS = [40, 55]
const QUIET_MS = 75_000

let cluster: Cluster

test.before(async () => {
  cluster = await Cluster.start(SECONDS.length, 'none')
  const { nodes } = cluster.started
  await Promise.all(nodes.map((node, at) => node.read(`echo ${SECONDS[at]} >/root/seconds`)))
  await cluster.join(...nodes)
  await cluster.ready('mesh')
})
test.after(() => cluster.started.remove())

test('the rounds end after two slow members have missed one', async () => {
  const { desired, first, up } = cluster
  const bundle = await desired.push('slow', first)
  for (const round of ['first', 'second']) {
    await desired.apply(`roles: {slow: {bundle: ${bundle}, vars: {slow_round: ${round}}}}\n`, first)
    const hasBegun = (node: TestNode) =>
      untilThere(node, DEADLINE_MS, `grep -qx ${round} /root/checks`)
    await Promise.all(up.map(hasBegun))
  }
  const checks = async (): Promise<string> =>
    (await Promise.all(up.map((node) => node.read('wc -l </root/checks')))).join(' ')
  const isQuiet = async (): Promise<boolean> => {
    const before = await checks()
    await sleep(QUIET_MS)
    return before === (await checks())
  }
  await until('no member checks again', 600_000, isQuiet, checks)
  assert.match(await first.read('cluster-os runs'), /unfinished on node[12], node[12]/)
})

test.run()
