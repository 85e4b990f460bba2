// (Campaign.) The history checker under a seeded schedule of faults, for SECONDS. The other tests
// each switch off a protection, which the checker must notice.
// RELEASE=COMMIT checks that release.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { Prng } from '../../agent/src/cluster/gossip/state/prng.ts'
import { labSuite } from '../harness.ts'
import { seed } from '../seed.ts'
import { reportCounts } from '../tried.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { addDataDisk } from './disks.ts'
import { untilHealthy } from './health.ts'
import { Checker } from './history/checker.ts'
import { Clients } from './history/clients.ts'
import { FAULT_NAMES, type FaultName, inject, recovered } from './history/faults.ts'
import { Honesty, idleNodes } from './history/honesty.ts'
import { type Fault } from './history/runs.ts'
import { Turns } from './history/turns.ts'
import type { TestNode } from './nodes.ts'
import { releasedCheckout } from './released.ts'
import { until, untilThere } from './wait.ts'

const SECONDS = Number(process.env['SECONDS'] ?? 300)
const timeoutMs = 1000 * SECONDS + 1_800_000
const test = labSuite('lab/history', { timeoutMs, campaign: true })

const UNIT = '/run/systemd/system/slurmctld.service.d'
const lab = new ServicesLab()
const prepare = (node: TestNode) => addDataDisk(node, 2048)

/** A stopped controller keeps its connection, so the agent goes on with its last report. */
const signalController = (node: TestNode, signal: 'STOP' | 'CONT') =>
  node.read(`systemctl kill --signal ${signal} cluster-os-controller-slurm`)

async function breakAtRandom(untilMs: number, count: (name: string) => void): Promise<Fault[]> {
  const random = new Prng(seed)
  const faults: Fault[] = []
  for (let deck: FaultName[] = []; Date.now() < untilMs;) {
    if (deck.length === 0) deck = random.shuffled(FAULT_NAMES)
    const name = deck.pop() as FaultName
    const victim = lab.nodes[random.below(4)]
    await sleep(5000 + random.below(10_000))
    faults.push(await inject(lab, name, 5000 + random.below(40_000), victim))
    count(name)
  }
  return faults
}

test.before(async () => {
  const services = 'users,shared,slurm,environments,kubernetes'
  const release = process.env['RELEASE']
  if (release) await lab.create(services, prepare, await releasedCheckout(release))
  else await lab.start(services, prepare)
  await recovered(lab)
})

test.after(() => lab.cluster.started.remove())

test(`under faults, every promise holds (SEED=${seed})`, async () => {
  const counts: Record<string, number> = {}
  const count = (name: string) => (counts[name] = (counts[name] ?? 0) + 1)
  const checker = new Checker(lab.nodes)
  const startMs = Date.now()
  let faults: Fault[]
  try {
    faults = await breakAtRandom(startMs + 1000 * SECONDS, count)
  } finally {
    await checker.stop()
  }
  const minutes = Math.floor((Date.now() - startMs) / 60_000)
  const { failures, counts: done } = await checker.findings(faults)
  console.log(JSON.stringify({ ...counts, ...done, minutes }))
  reportCounts({ ...counts, ...done, minutes, failures: failures.length })
  assert.deepEqual(failures, [])
})

test("with GlusterFS' default mount, the checker finds stale reads", async () => {
  const servers = '$(sed -n s/^SERVERS=//p /var/lib/cluster-os-shared/mount.env)'
  for (const node of lab.nodes)
    await node.read(`mkdir -p /mnt/plain; glusterfs --volfile-id shared ${servers} /mnt/plain`)
  const turns = new Turns(lab.nodes, '/mnt/plain/home/demo')
  try {
    await until('a stale read', async () => turns.stale.length > 0)
  } finally {
    await turns.stop()
    for (const node of lab.nodes) await node.read('umount /mnt/plain')
  }
})

test("with a node's controller stopped, the checker finds the node idle and status wrong", async () => {
  const [node] = lab.othersOf(await lab.cluster.leaderOf('slurm'))
  await untilHealthy(node)
  await signalController(node, 'STOP')
  const honesty = new Honesty([node])
  try {
    await node.read(`scontrol update NodeName=${node.name} State=DRAIN Reason='Kill task failed'`)
    assert.deepEqual(await idleNodes(lab.nodes), [node.name])
    await until('a false status', async () => honesty.lies.size > 0)
    assert.match([...honesty.lies].join(), /a node takes no jobs/)
  } finally {
    await honesty.stop()
    await signalController(node, 'CONT')
  }
  await untilThere(node, `sinfo -h -p all -n ${node.name} -o %t | grep -x idle`)
})

test('with a slurmctld that replies at once, the checker finds what was lost', async () => {
  const leader = await lab.cluster.leaderOf('slurm')
  // The folder keeps it from saving in time by chance.
  await leader.read(`mkdir -p ${UNIT}; printf '[Service]\nEnvironment=LD_PRELOAD=\nExecStartPost=\n' >${UNIT}/z.conf
    systemctl daemon-reload; systemctl restart slurmctld
    until mkdir /var/lib/slurm/slurmctld/job_state.new; do sleep 0.1; done`)
  const clients = new Clients(lab.nodes)
  const has = (wanted: string) => clients.acknowledged.some(({ kind }) => kind === wanted)
  await until('a job and a hold', async () => has('job') && has('hold'))
  await clients.stop()
  await leader.read('systemctl kill --signal KILL slurmctld')
  const kinds = (await clients.losses(lab.nodes)).map(({ kind }) => kind)
  assert.deepEqual(new Set(kinds), new Set(['job', 'hold']))
})

test.run()
