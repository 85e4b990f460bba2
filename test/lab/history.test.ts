// (Campaign.) The history checker: clients write files, submit jobs and create Kubernetes objects
// while a seeded schedule breaks the cluster, for SECONDS. All that was acknowledged must be there
// at the end, no read of a home is stale, each job runs once, `status` is not wrongly healthy, and
// every node takes work again. The other tests each switch off a protection.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { Prng } from '../../agent/src/cluster/gossip/state/prng.ts'
import { cutLink, healLink } from '../../lab/links.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { seed } from '../seed.ts'
import { reportCounts } from '../tried.ts'
import { bringBack, startBy } from './acceptance/deaths.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { addDataDisk, DATA_DISK, fill } from './disks.ts'
import { untilHealthy } from './health.ts'
import { type Acknowledged, Clients } from './history/clients.ts'
import { Honesty, idleNodes } from './history/honesty.ts'
import { type Fault, isInWindow, Runs } from './history/runs.ts'
import { Turns } from './history/turns.ts'
import type { TestNode } from './nodes.ts'
import { untilSafe } from './shared.ts'
import { until, untilThere } from './wait.ts'

const SECONDS = Number(process.env['SECONDS'] ?? 300)
const timeoutMs = 1000 * SECONDS + 1_800_000
const test = labSuite('lab/history', { timeoutMs, campaign: true })

const HOME = '/shared/home/demo'

const lab = new ServicesLab()
const all = (): string[] => lab.nodes.map(({ container }) => container)

/** Docker gives up, and thaws the node, if one of its processes cannot be frozen at that moment. */
const freeze = ({ name, container }: TestNode): Promise<unknown> =>
  until(
    `${name} is frozen`,
    async () => (await $({ nothrow: true })`docker pause ${container}`).exitCode === 0,
  )

type Act = (node: TestNode) => Promise<unknown>
const FAULTS: Record<string, [begin: Act, end: Act]> = {
  kill: [(node) => node.kill(), ({ container }) => $`docker start ${container}`],
  freeze: [freeze, ({ container }) => $`docker unpause ${container}`],
  cut: [
    (node) =>
      Promise.all(lab.othersOf(node).map((each) => cutLink(node.container, each.container))),
    (node) =>
      Promise.all(lab.othersOf(node).map((each) => healLink(node.container, each.container))),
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

const beyondWindow = (lost: Acknowledged[], faults: readonly Fault[]): Acknowledged[] =>
  lost.filter(({ kind, atMs }) => kind !== 'job' || !isInWindow(atMs, faults))

/** A stopped controller keeps its connection, so the agent goes on with its last report. */
const signalController = (node: TestNode, signal: 'STOP' | 'CONT') =>
  node.read(`systemctl kill --signal ${signal} cluster-os-controller-slurm`)

async function breakAtRandom(untilMs: number, count: (name: string) => void): Promise<Fault[]> {
  const random = new Prng(seed)
  const faults: Fault[] = []
  for (let deck: [string, [Act, Act]][] = []; Date.now() < untilMs; ) {
    if (deck.length === 0) deck = random.shuffled(Object.entries(FAULTS))
    const [name, [begin, end]] = deck.pop() as [string, [Act, Act]]
    const leader = await lab.cluster.leaderOf('slurm')
    const node = lab.nodes[random.below(4)] ?? leader
    await sleep(5000 + random.below(15_000))
    console.log(`${new Date().toISOString()} ${name} ${node.name}; ${leader.name} leads SLURM`)
    const beginMs = Date.now()
    await begin(node)
    await sleep(5000 + random.below(40_000))
    await end(node)
    const hit = name === 'blackout' ? lab.nodes : [node]
    const nodes = hit.map((each) => each.name)
    faults.push({ nodes, hitsLeader: hit.includes(leader), beginMs, endMs: Date.now() })
    count(name)
    await recovered()
  }
  return faults
}

test.before(async () => {
  await lab.start('users,shared,slurm,environments,kubernetes', (node) => addDataDisk(node, 2048))
  await recovered()
})

test.after(() => lab.cluster.started.remove())

test(`under faults, every promise holds (SEED=${seed})`, async () => {
  const counts: Record<string, number> = {}
  const count = (name: string) => (counts[name] = (counts[name] ?? 0) + 1)
  const [clients, turns] = [new Clients(lab.nodes), new Turns(lab.nodes, HOME)]
  const [runs, honesty] = [new Runs(lab.nodes), new Honesty(lab.nodes)]
  runs.start()
  const startMs = Date.now()
  let faults: Fault[]
  try {
    faults = await breakAtRandom(startMs + 1000 * SECONDS, count)
  } finally {
    await Promise.all([clients, turns, runs, honesty].map((each) => each.stop()))
  }
  const minutes = Math.floor((Date.now() - startMs) / 60_000)
  const lost = await clients.losses(lab.nodes)
  const beyond = beyondWindow(lost, faults)
  const failures = [
    ...beyond.map((each) => `lost: ${JSON.stringify(each)}`),
    ...turns.stale,
    ...honesty.lies,
    ...(await runs.violations(faults)),
    ...(await idleNodes(lab.nodes)).map((name) => `${name} takes no work`),
  ]
  for (const { kind } of clients.acknowledged) count(kind)
  const tried = { ...counts, minutes, reads: turns.reads, runs: runs.submitted.size }
  console.log(JSON.stringify({ ...tried, healthy: honesty.healthy }))
  reportCounts({ ...tried, inWindow: lost.length - beyond.length, failures: failures.length })
  assert.deepEqual(failures, [])
  assert.ok(counts['file'] && counts['job'] && counts['object'])
  assert.ok(tried.reads && tried.runs && honesty.healthy)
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

test("with the leader's controller stopped, the checker finds a job that ran twice", async () => {
  const leader = await lab.cluster.leaderOf('slurm')
  const [node] = lab.othersOf(leader)
  const runs = new Runs(lab.nodes)
  await signalController(leader, 'STOP')
  // slurmctld saves by itself every five minutes, counted from here.
  await leader.read('scontrol reconfigure')
  await startBy('Backfill', node, runs.adopt(90), '-J run')
  await node.read('sleep 12')
  const beginMs = Date.now()
  await lab.cluster.kill(leader)
  await lab.cluster.ready('slurm', (service) => service.leader !== leader.name)
  await bringBack(lab, leader)
  const fault = { nodes: [leader.name], hitsLeader: true, beginMs, endMs: Date.now() }
  await recovered()
  assert.match((await runs.violations([fault])).join(), /: start node.*, start node/)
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
  const fault = { nodes: [], hitsLeader: true, beginMs: Date.now(), endMs: Date.now() }
  await lab.cluster.kill(leader)
  await lab.cluster.ready('slurm', (service) => service.leader !== leader.name)
  await lab.cluster.ready('kubernetes')
  const lost = beyondWindow(await clients.losses(lab.cluster.up), [fault])
  assert.deepEqual(new Set(lost.map(({ kind }) => kind)), new Set(['job']))
})

test.run()
