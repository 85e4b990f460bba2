// A node dies under all services and returns: no job on another node notices, homes stay coherent,
// and no operator is needed.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { selftest, untilHealthy } from '../health.ts'
import { assertStartedOnce, changeQueue, heldBy, release, submit, untilState } from '../jobs.ts'
import { podNodes } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { on, takeTurns } from '../turns.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

type Scheduler = 'Main' | 'Backfill'

/**
 * Starts a job on the node. The main scheduler runs after each event, and a start time is none.
 * The backfill scheduler runs every 5 s if anything has changed, such as a node's comment.
 */
export async function startBy(scheduler: Scheduler, node: TestNode, script: string, options = '') {
  for (let tries = 0; tries < 10; tries++) {
    const begin = scheduler === 'Backfill' ? '--begin now+4' : ''
    const id = await submit(node, script, `--nodelist ${node.name} ${begin} ${options}`)
    if (begin !== '')
      await node.read(`sleep 2; scontrol update NodeName=${node.name} Comment=${id}`)
    await untilThere(node, `grep -qsx ${id} /tmp/starts`)
    if ((await node.read(`scontrol show job ${id}`)).includes(`Scheduler=${scheduler}`)) return id
    await node.read(`scancel ${id}`)
    await untilState(node, id, 'CANCELLED')
  }
  throw new Error(`the scheduler ${scheduler} has started no job`)
}

export async function bringBack(lab: ServicesLab, node: TestNode): Promise<void> {
  await lab.cluster.restart(node)
  lab.cluster.up = [...lab.nodes]
}

/** The node that runs the role's leader, or the hub, or that reports on /shared. */
export async function leaderOf(lab: ServicesLab, role: string): Promise<TestNode> {
  const { leader, notes = [] } = await lab.cluster.ready(role)
  const [pod] = role === 'jupyterhub' ? await podNodes(lab.node, 'app=hub') : []
  const name = leader ?? pod ?? notes.find(({ reason }) => reason.includes(' copies '))?.node
  const found = lab.nodes.find((each) => each.name === name)
  assert.ok(found, `the leader of ${role} is ${name}`)
  return found
}

/** `round` decides which scheduler starts the long job, and which the short one. */
export async function surviveDeath(lab: ServicesLab, victim: TestNode, round = 0): Promise<void> {
  const survivors = lab.othersOf(victim)
  const [first, second] = survivors
  const name = `death-${Date.now()}`
  const long = `${heldBy(name)}; srun true`
  // It ends while the cluster has no controller, if SLURM's leader dies.
  const short = heldBy(`${name}-short`)
  const isBackfillLong = round % 2 === 0
  const byMain = await startBy('Main', first, isBackfillLong ? short : long)
  const queued = await submit(first, 'true', `--hold --exclude ${victim.name}`)
  const byBackfill = await startBy('Backfill', second, isBackfillLong ? long : short)
  // So that it saves nothing more before its machine dies.
  const assertChanged = await changeQueue(victim, 'systemctl kill --signal STOP slurmctld || true')
  await lab.cluster.kill(victim)
  try {
    await release(survivors, `${name}-short`)
    await takeTurns(survivors.map(on))
    await lab.cluster.ready('slurm', ({ leader }) => leader !== victim.name)
    await assertChanged(first)
    await untilState(first, isBackfillLong ? byMain : byBackfill, 'COMPLETED')
    await untilState(first, isBackfillLong ? byBackfill : byMain, 'RUNNING')
    await first.read(`scontrol release ${queued}`)
    await untilState(first, queued, 'COMPLETED')
    await untilThere(first, `curl -fskm 5 https://${first.ipv4}:30443/hub/health`)
  } finally {
    await bringBack(lab, victim)
    await release(survivors, name)
  }
  await untilState(first, isBackfillLong ? byBackfill : byMain, 'COMPLETED')
  // Its copy is being healed now.
  await untilThere(victim, 'test -d /shared/home/demo')
  await takeTurns(lab.nodes.map(on))
  await assertStartedOnce(survivors, [byMain, byBackfill, queued])
  await untilHealthy(victim)
  const rows = await selftest(victim)
  assert.match(rows, /allreduce of 3 ranks/)
  assert.doesNotMatch(rows, /^skipped/m)
}

export function deathTests(test: Suite, lab: ServicesLab): void {
  test("SLURM's leader dies and returns: jobs elsewhere go on, and the whole selftest passes", async () =>
    surviveDeath(lab, await leaderOf(lab, 'slurm')))
}
