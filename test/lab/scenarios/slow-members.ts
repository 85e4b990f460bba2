// Members whose play takes longer than the 30 s that a round waits once the next one is due.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Cluster } from '../cluster.ts'
import type { TestNode } from '../nodes.ts'
import { scenario } from '../scenario.ts'
import { until, untilThere } from '../wait.ts'

/** Of node1 and node2. They differ, so that one finishes while the other is being waited for. */
const SECONDS = [40, 55]
const QUIET_MS = 75_000

let cluster: Cluster

const test = scenario<{ cluster: Cluster }>('slow members', async (lab) => {
  cluster = lab.cluster
  for (const node of cluster.up) {
    await node.read(`echo ${SECONDS[cluster.started.nodes.indexOf(node)] ?? 0} >/root/seconds`)
  }
})

test.after(async () => {
  // The role stays on, also for a machine that joins in a later scenario.
  for (const node of cluster.started.nodes) await node.read('echo 0 >/root/seconds')
})

test('the rounds end after two slow members have missed one', async () => {
  const { desired, first, up } = cluster
  const bundle = await desired.push('slow', first)
  for (const round of ['first', 'second']) {
    await desired.apply(`roles: {slow: {bundle: ${bundle}, vars: {slow_round: ${round}}}}\n`, first)
    const hasBegun = (node: TestNode) => untilThere(node, `grep -qx ${round} /root/checks`)
    await Promise.all(up.map(hasBegun))
  }
  const checks = async (): Promise<string> =>
    (await Promise.all(up.map((node) => node.read('wc -l </root/checks')))).join(' ')
  const isQuiet = async (): Promise<boolean> => {
    const before = await checks()
    await sleep(QUIET_MS)
    return before === (await checks())
  }
  await until('no member checks again', isQuiet, checks, 600_000)
  assert.match(await first.read('cluster-os runs'), /unfinished on node[12], node[12]/)
})

export { test as slowMembers }
