// The faults of the history checker, and the wait for the cluster's recovery.
import { setTimeout as sleep } from 'node:timers/promises'
import { cutLink, healLink } from '../../../lab/links.ts'
import { $ } from '../../../tooling/command.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { DATA_DISK, fill } from '../disks.ts'
import { converge } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { untilSafe } from '../shared.ts'
import { until } from '../wait.ts'
import type { Fault } from './runs.ts'

/** A tenth of a core, in microseconds of each 100 ms. */
const STARVED_QUOTA = 10_000

type Act = (node: TestNode, lab: ServicesLab) => Promise<unknown>

/** Docker gives up, and thaws the node, if one of its processes cannot be frozen at that moment. */
const freeze: Act = ({ name, container }) =>
  until(
    `${name} is frozen`,
    async () => (await $({ nothrow: true })`docker pause ${container}`).exitCode === 0,
  )

const onLinks =
  (change: typeof cutLink): Act =>
  (node, lab) =>
    Promise.all(lab.othersOf(node).map((each) => change(node.container, each.container)))

const onAll =
  (verb: string): Act =>
  (_, { nodes }) =>
    $`docker ${verb} ${nodes.map(({ container }) => container)}`

const onEach =
  (script: string): Act =>
  (_, { nodes }) =>
    Promise.all(nodes.map((node) => node.sh(script)))

const withQuota =
  (quota: number): Act =>
  ({ container }) =>
    $`docker update --cpu-quota=${quota} ${container}`

/** A node's copy of /shared is being repaired by this time after its start. */
const REPAIR_MS = 12_000
const RELAPSE_MS = 12_000

/** Starts the node, and hits another while the repair goes on. */
const relapse =
  (begin: Act, end: Act): Act =>
  async (node, lab) => {
    const [other] = lab.othersOf(node)
    await $`docker start ${node.container}`
    await sleep(REPAIR_MS)
    await begin(other, lab)
    await sleep(RELAPSE_MS)
    await end(other, lab)
  }

const FAULTS = {
  kill: [(node) => node.kill(), ({ container }) => $`docker start ${container}`],
  freeze: [freeze, ({ container }) => $`docker unpause ${container}`],
  cut: [onLinks(cutLink), onLinks(healLink)],
  fill: [(node) => fill(node, DATA_DISK), (node) => node.read(`rm ${DATA_DISK}/filler`)],
  starve: [withQuota(STARVED_QUOTA), withQuota(-1)],
  crash: [onEach('systemctl kill --signal KILL slurmctld'), async () => undefined],
  blackout: [onAll('kill'), onAll('start')],
  cutInRepair: [(node) => node.kill(), relapse(onLinks(cutLink), onLinks(healLink))],
  blackoutInRepair: [(node) => node.kill(), relapse(onAll('kill'), onAll('start'))],
} satisfies Record<string, [begin: Act, end: Act]>

export type FaultName = keyof typeof FAULTS
export const FAULT_NAMES = Object.keys(FAULTS) as FaultName[]

/** Waits until every service is healthy, and /shared has three whole copies. */
export async function recovered(lab: ServicesLab): Promise<void> {
  await converge(lab.node)
  await untilSafe(lab.cluster, ...lab.nodes).catch(async (error: unknown) => {
    const ask = 'gluster volume heal shared info; gluster volume status shared clients'
    console.log((await lab.node.sh(`${ask}; tail -n 20 /var/log/glusterfs/glustershd.log`)).stdout)
    throw error
  })
}

/** Hits the node, or else SLURM's leader, for a time. Returns when the cluster has recovered. */
export async function inject(
  lab: ServicesLab,
  name: FaultName,
  lastsMs: number,
  victim?: TestNode,
): Promise<Fault> {
  const [begin, end]: [Act, Act] = FAULTS[name]
  const leader = await lab.cluster.leaderOf('slurm')
  const node = victim ?? leader
  console.log(`${new Date().toISOString()} ${name} ${node.name}; ${leader.name} leads SLURM`)
  const beginMs = Date.now()
  await begin(node, lab)
  await sleep(lastsMs)
  await end(node, lab)
  const endMs = Date.now()
  for (const role of ['slurm', 'kubernetes']) await lab.cluster.ready(role)
  await recovered(lab)
  const hit = name.startsWith('blackout') ? lab.nodes : name === 'crash' ? [] : [node]
  return { nodes: hit.map((each) => each.name), beginMs, endMs }
}
