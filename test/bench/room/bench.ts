// `make bench SUITE=room`: one lab grows from 3 to 30 nodes. ROWS='3 10' chooses the sizes.
//
//   node test/bench/room/bench.ts ROUNDS SIZES [--write]
import { totalmem } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { $ } from '../../../tooling/command.ts'
import { Cluster, statusOn } from '../../lab/cluster.ts'
import { countsOn } from '../../lab/costs.ts'
import { Environments } from '../../lab/environments.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { until } from '../../lab/wait.ts'
import { seconds, timed } from '../ratios.ts'
import { median, writeTable } from '../report.ts'
import { usageOf } from './usage.ts'

const HEADING = '## From 3 to 30 nodes'
const NODE_BYTES = 2 ** 29
/** Only these vote and lead. */
const VOTERS = 3
const IDLE_S = 50
const LIMIT_MS = 3_600_000
/** All roles stay ready, without a round, for this long, and the CPU of that time counts. */
const CALM_MS = 15_000
const COLUMNS = [
  'nodes',
  'the last nodes converge',
  'CPU for each of them',
  'one more node',
  'its own CPU',
  'its CPU, for each old member',
  'one more user',
  'its CPU, for each member',
  'idle CPU',
  'idle traffic',
  'idle processes',
  'memory',
  '`srun` on all',
  'leases lost so far',
]

const sizes = (process.argv[3] || '3 10 20 30')
  .split(' ')
  .map(Number)
  .filter((size) => size * NODE_BYTES < totalmem())
const cluster = await Cluster.start(Math.max(...sizes) + 1, 'users,shared,slurm,accounting')
const { nodes } = cluster.started

/** Asked of Docker, so that it starts no process on a node. */
async function isRoundRunning(): Promise<boolean> {
  const voters = nodes.slice(0, VOTERS)
  const lists = await Promise.all(voters.map((node) => $`docker top ${node.container}`))
  return lists.some(({ stdout }) => stdout.includes(' coordinate '))
}

async function isReady(): Promise<boolean> {
  if (await isRoundRunning()) return false
  const { services = [] } = (await statusOn(cluster.first)) ?? {}
  return (
    services.length > 1 &&
    services.every(({ health, ready }) => health === 'ok' && ready === cluster.up.length)
  )
}

const cpu = async (of: readonly TestNode[]): Promise<number> => (await usageOf(of)).cpuS

interface Cost {
  /** Until all is ready. */
  readonly readyS: number
  /** Over which the CPU was counted. */
  readonly totalS: number
  readonly oldCpuS: number
  readonly newCpuS: number
}

async function cost(
  change: () => Promise<unknown>,
  joining: readonly TestNode[] = [],
): Promise<Cost> {
  const old = [...cluster.up]
  const [oldS, newS] = [await cpu(old), await cpu(joining)]
  let calmMs = 0
  const isCalm = async (): Promise<boolean> => {
    await sleep(2500)
    calmMs = (await isReady()) ? calmMs || performance.now() : 0
    return calmMs > 0 && performance.now() - calmMs >= CALM_MS
  }
  const totalS = await seconds(async () => {
    await change()
    await until('all roles', isCalm, () => cluster.first.read('cluster-os status'), LIMIT_MS)
  })
  const used = { oldCpuS: (await cpu(old)) - oldS, newCpuS: (await cpu(joining)) - newS }
  return { readyS: totalS - CALM_MS / 1000, totalS, ...used }
}

function grow(size: number): Promise<Cost> {
  const joining = nodes.slice(cluster.up.length, size)
  const isFirst = cluster.up.length === 0
  return cost(async () => {
    await cluster.join(...joining.slice(0, isFirst ? VOTERS : 0))
    await cluster.joinAsWorkers(...joining.slice(isFirst ? VOTERS : 0))
  }, joining)
}

/** The last process id rises by one for each process and thread. */
async function started(): Promise<number> {
  const ids = await Promise.all(
    cluster.up.map((node) => node.read("cut -d ' ' -f 5 /proc/loadavg")),
  )
  return ids.reduce((sum, id) => sum + Number(id), 0)
}

async function counted(counter: string): Promise<number> {
  const counts = Object.entries(await countsOn(nodes.slice(0, VOTERS)))
  return counts.reduce((sum, [key, count]) => sum + (key.includes(` ${counter} `) ? count : 0), 0)
}

const shown = (value: number, unit: string): string => `${Number(value.toPrecision(3))} ${unit}`

/** With the cores that one idle node uses. */
async function idle(size: number): Promise<[cores: number, ...cells: string[]]> {
  const rounds = await counted('rounds')
  const [processes, before] = [await started(), await usageOf(cluster.up)]
  await sleep(IDLE_S * 1000)
  const after = await usageOf(cluster.up)
  // A periodic check has fallen into it.
  if ((await counted('rounds')) > rounds) return idle(size)
  const rate = (change: number): number => change / size / IDLE_S
  return [
    rate(after.cpuS - before.cpuS),
    shown(1000 * rate(after.cpuS - before.cpuS), 'ms/s'),
    shown(rate(after.sentBytes - before.sentBytes) / 1000, 'kB/s'),
    shown(60 * rate((await started()) - processes), 'a minute'),
    shown(after.memoryBytes / size / 2 ** 20, 'MiB'),
  ]
}

let operator: Environments | undefined

async function measure(size: number): Promise<string> {
  const added = size - cluster.up.length
  const grown = await grow(size)
  const own = (operator ??= await Environments.on(cluster.first, cluster))
  const user = await cost(() => own.operated(`user add user${size}`))
  const runs: number[] = []
  for (const _ of [1, 2, 3]) runs.push(await timed(cluster.first, `srun -N${size} hostname`))
  const [cores, ...idling] = await idle(size)
  const node = await grow(size + 1)
  const aboveIdle = ({ oldCpuS, totalS }: Cost, old: number): number =>
    oldCpuS - old * cores * totalS
  const times = [
    grown.readyS,
    (aboveIdle(grown, size - added) + grown.newCpuS) / added,
    node.readyS,
    node.newCpuS,
    aboveIdle(node, size) / size,
    user.readyS,
    aboveIdle(user, size) / size,
  ]
  const cells = [
    size,
    ...times.map((each) => shown(each, 's')),
    ...idling,
    shown(median(runs), 's'),
    await counted('lost_leases'),
  ]
  return `| ${cells.join(' | ')} |`
}

try {
  const lines = [`| ${COLUMNS.join(' | ')} |`, `${'|---'.repeat(COLUMNS.length)}|`]
  console.log(lines[0])
  for (const size of sizes) {
    lines.push(await measure(size))
    console.log(lines.at(-1))
  }
  if (process.argv.includes('--write')) writeTable(HEADING, lines)
} finally {
  await cluster.started.remove()
}
