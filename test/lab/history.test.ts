// (Campaign.) The history checker: clients write files, submit jobs and create Kubernetes objects
// while a seeded schedule breaks the cluster, for SECONDS. All that was acknowledged must be there
// at the end.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { Prng } from '../../agent/src/cluster/gossip/state/prng.ts'
import { $ } from '../../lab/command.ts'
import { cutLink, healLink } from '../../lab/links.ts'
import { labSuite } from '../harness.ts'
import { seed } from '../seed.ts'
import { tellTried } from '../tried.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { addDataDisk, DATA_DISK, fill } from './disks.ts'
import { type Acknowledged, Clients } from './history/clients.ts'
import type { TestNode } from './nodes.ts'
import { untilSafe } from './shared.ts'

const SECONDS = Number(process.env['SECONDS'] ?? 300)
const timeoutMs = 1000 * SECONDS + 1_800_000
const test = labSuite('lab/history', { costSeconds: 0, timeoutMs, campaign: true })

/** docs/cluster/jobs.md: before the leader fails, and while one that is cut off still runs. */
const [BEFORE_MS, AFTER_MS] = [10_000, 10_000]

const lab = new ServicesLab()
const othersOf = (node: TestNode) => lab.nodes.filter((each) => each !== node)
const all = (): string[] => lab.nodes.map(({ container }) => container)

type Act = (node: TestNode) => Promise<unknown>
const FAULTS: Record<string, [begin: Act, end: Act]> = {
  kill: [(node) => node.kill(), ({ container }) => $`docker start ${container}`],
  freeze: [
    ({ container }) => $`docker pause ${container}`,
    ({ container }) => $`docker unpause ${container}`,
  ],
  cut: [
    (node) => Promise.all(othersOf(node).map((each) => cutLink(node.container, each.container))),
    (node) => Promise.all(othersOf(node).map((each) => healLink(node.container, each.container))),
  ],
  fill: [(node) => fill(node, DATA_DISK), (node) => node.read(`rm ${DATA_DISK}/filler`)],
  blackout: [() => $`docker kill ${all()}`, () => $`docker start ${all()}`],
}

async function recovered(): Promise<void> {
  for (const role of ['slurm', 'kubernetes']) await lab.cluster.ready(role)
  await untilSafe(lab.cluster, ...lab.nodes).catch(async (error: unknown) => {
    const ask = 'gluster volume heal shared info; gluster volume status shared clients'
    console.log((await lab.node.sh(`${ask}; tail -n 20 /var/log/glusterfs/glustershd.log`)).stdout)
    throw error
  })
}

/** `faultsMs`: when SLURM's leader was lost. */
const beyondWindow = (lost: Acknowledged[], faultsMs: readonly number[]): Acknowledged[] =>
  lost.filter(
    ({ kind, atMs }) =>
      kind !== 'job' || !faultsMs.some((ms) => atMs > ms - BEFORE_MS && atMs < ms + AFTER_MS),
  )

test.before(async () => {
  await lab.start('users,shared,slurm,environments,kubernetes', (node) => addDataDisk(node, 2048))
  await recovered()
})

test.after(() => lab.cluster.started.remove())

test(`under faults, nothing acknowledged is lost but in SLURM's window (SEED=${seed})`, async () => {
  const random = new Prng(seed)
  const clients = new Clients(lab.nodes)
  const counts: Record<string, number> = {}
  const count = (name: string) => (counts[name] = (counts[name] ?? 0) + 1)
  const faultsMs: number[] = []
  const startMs = Date.now()
  try {
    for (let deck: [string, [Act, Act]][] = []; Date.now() < startMs + 1000 * SECONDS; ) {
      if (deck.length === 0) deck = random.shuffled(Object.entries(FAULTS))
      const [name, [begin, end]] = deck.pop() as [string, [Act, Act]]
      const leader = await lab.cluster.leaderOf('slurm')
      const node = lab.nodes[random.below(4)] ?? leader
      await sleep(5000 + random.below(15_000))
      console.log(`${new Date().toISOString()} ${name} ${node.name}; ${leader.name} leads SLURM`)
      if (node === leader || name === 'blackout') faultsMs.push(Date.now())
      await begin(node)
      await sleep(5000 + random.below(40_000))
      await end(node)
      count(name)
      await recovered()
    }
  } finally {
    await clients.stop()
  }
  const minutes = Math.floor((Date.now() - startMs) / 60_000)
  const lost = await clients.losses(lab.nodes)
  const failures = beyondWindow(lost, faultsMs)
  for (const { kind } of clients.acknowledged) count(kind)
  tellTried({
    ...counts,
    minutes,
    inWindow: lost.length - failures.length,
    failures: failures.length,
  })
  assert.deepEqual(failures, [])
  assert.ok(counts['file'] && counts['job'] && counts['object'])
})

test('with snapshots switched off, status warns, and the checker finds the lost jobs', async () => {
  const leader = await lab.cluster.leaderOf('slurm')
  await leader.read(
    'until mkdir /var/lib/cluster-os/state/services/slurm/taking; do sleep 0.1; done',
  )
  const clients = new Clients(lab.nodes)
  try {
    await lab.untilRisk(/a failover from node\d may lose recent changes/)
  } finally {
    await clients.stop()
  }
  assert.match(await lab.node.read('cluster-os metrics'), /copy="slurm\/snapshot"\} [1-9]/)
  const killedMs = Date.now()
  await lab.cluster.kill(leader)
  await lab.cluster.ready('slurm', (service) => service.leader !== leader.name)
  await lab.cluster.ready('kubernetes')
  const lost = beyondWindow(await clients.losses(lab.cluster.up), [killedMs])
  assert.deepEqual(new Set(lost.map(({ kind }) => kind)), new Set(['job']))
})

test.run()
