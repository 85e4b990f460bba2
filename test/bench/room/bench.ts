// `make bench SUITE=room`: one lab grows from 3 to 30 nodes. ROWS='3 10' chooses the sizes.
//
//   node test/bench/room/bench.ts ROUNDS SIZES [--write]
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir, totalmem } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { $ } from '../../../lab/command.ts'
import { until } from '../../lab/agents.ts'
import { Cluster, statusOn } from '../../lab/cluster.ts'
import { Environments } from '../../lab/environments.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { seconds, timed } from '../ratios.ts'
import { machine, median, pageWith, writeSection } from '../report.ts'
import { takeTurns } from './turns.ts'
import { usageOf } from './usage.ts'

const HEADING = '## From 3 to 30 nodes'
const NODE_BYTES = 2 ** 29
/** Only these vote and lead, and they get the cores first: a lease lasts 3 s. */
const VOTERS = 3
const IDLE_S = 100
const IDLE_STEP_S = 10
const LIMIT_MS = 3_600_000
/** All roles stay ready, without a round, for this long, and the CPU of that time counts. */
const CALM_MS = 15_000
const COLUMNS = [
  'nodes',
  'the last nodes converge',
  'CPU for each of them',
  'one more node',
  'its CPU, for each member',
  'one more user',
  'its CPU, for each member',
  'idle CPU',
  'idle traffic',
  'idle processes',
  'memory',
  '`srun` on all',
]

const sizes = (process.argv[3] || '3 10 20 30')
  .split(' ')
  .map(Number)
  .filter((size) => size * NODE_BYTES < totalmem())
const shared = mkdtempSync(join(tmpdir(), 'cluster-os-bench-'))
const cluster = await Cluster.start(Math.max(...sizes) + 1, 'users,shared,slurm,accounting', {
  shared,
})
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

/** Seconds until all is ready, and the CPU seconds of all members. */
async function cost(
  change: () => Promise<unknown>,
  joining: readonly TestNode[] = [],
): Promise<[number, number]> {
  const members = [...cluster.up, ...joining]
  const before = await usageOf(members)
  let calmMs = 0
  const isCalm = async (): Promise<boolean> => {
    await sleep(2500)
    calmMs = (await isReady()) ? calmMs || performance.now() : 0
    return calmMs > 0 && performance.now() - calmMs >= CALM_MS
  }
  const totalS = await seconds(async () => {
    await change()
    await until('all roles', LIMIT_MS, isCalm, () => cluster.first.read('cluster-os status'))
  })
  return [totalS - CALM_MS / 1000, (await usageOf(members)).cpuS - before.cpuS]
}

function grow(size: number): Promise<[number, number]> {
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

const shown = (value: number, unit: string): string => `${Number(value.toPrecision(3))} ${unit}`

async function idle(size: number): Promise<string[]> {
  await sleep(30_000)
  const [processes, before] = [await started(), await usageOf(cluster.up)]
  for (let waitedS = 0; waitedS < IDLE_S; waitedS += IDLE_STEP_S) {
    await sleep(IDLE_STEP_S * 1000)
    // The check of all members, every 15 minutes.
    if (await isRoundRunning()) return idle(size)
  }
  const after = await usageOf(cluster.up)
  const rate = (change: number): number => change / size / IDLE_S
  return [
    shown(1000 * rate(after.cpuS - before.cpuS), 'ms/s'),
    shown(rate(after.sentBytes - before.sentBytes) / 1000, 'kB/s'),
    shown(60 * rate((await started()) - processes), 'a minute'),
    shown(after.memoryBytes / size / 2 ** 20, 'MiB'),
  ]
}

let operator: Environments | undefined

async function measure(size: number): Promise<string> {
  const added = size - cluster.up.length
  const [grownS, grownCpuS] = await grow(size)
  const own = (operator ??= await Environments.on(cluster.first, cluster))
  const [userS, userCpuS] = await cost(() => own.operated(`user add user${size}`))
  const runs: number[] = []
  for (const _ of [1, 2, 3]) runs.push(await timed(cluster.first, `srun -N${size} hostname`))
  const idling = await idle(size)
  const [nodeS, nodeCpuS] = await grow(size + 1)
  const times = [grownS, grownCpuS / added, nodeS, nodeCpuS / (size + 1), userS, userCpuS / size]
  const cells = [
    size,
    ...times.map((each) => shown(each, 's')),
    ...idling,
    shown(median(runs), 's'),
  ]
  return `| ${cells.join(' | ')} |`
}

try {
  for (const [index, node] of nodes.entries()) await takeTurns(node, index)
  await $`docker update --cpu-shares 32768 ${nodes.slice(0, VOTERS).map((node) => node.container)}`
  const lines = [`| ${COLUMNS.join(' | ')} |`, `${'|---'.repeat(COLUMNS.length)}|`]
  console.log(lines[0])
  for (const size of sizes) {
    lines.push(await measure(size))
    console.log(lines.at(-1))
  }
  if (process.argv.includes('--write')) {
    const page = readFileSync(pageWith(HEADING), 'utf8')
    const before = page.slice(page.indexOf(HEADING)).split('\n## ')[0] ?? ''
    const table = `${new Date().toISOString().slice(0, 10)}, ${machine()}\n\n${lines.join('\n')}\n`
    writeSection(HEADING, before.replace(/^\d{4}-\d\d-\d\d, .*\n\n(?:\|.*\n)*/m, table))
  }
} finally {
  await cluster.started.remove()
  rmSync(shared, { recursive: true, force: true })
}
