// `make bench SUITE=slurm`: SLURM and MPI on three lab nodes, each row in turns with its peer.
//
//   node test/bench/slurm/bench.ts ROUNDS ROWS [--write]
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { overlayOf, untilThere } from '../../lab/agents.ts'
import { Cluster, CONVERGED_MS } from '../../lab/cluster.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { machine, median, PAGE, replaceSection } from '../report.ts'
import { PEER, startPeer } from './peer.ts'

type Pair = readonly [ours: number, peer: number]

interface Row {
  readonly id: string
  readonly title: string
  readonly peer: string
  readonly unit: 's' | 'MB/s'
  /** Of ours to the peer's: at most this for times, at least this for rates. */
  readonly target: number
  readonly prepare?: () => Promise<void>
  readonly measure: () => Promise<Pair>
}

const HEADING = '## SLURM and MPI'
const [rounds = '5', chosen = ''] = process.argv.slice(2)
const shared = mkdtempSync(join(tmpdir(), 'cluster-os-bench-'))
chmodSync(shared, 0o755)
const cluster = await Cluster.start(3, 'users,slurm', { shared })

/** Seconds that a script takes on the node itself. */
async function timed(node: TestNode, script: string): Promise<number> {
  const wrapped = `cd /tmp; start=$(date +%s%N); { ${script}; } >/dev/null && echo $(($(date +%s%N) - start))`
  return Number(await node.read(wrapped)) / 1e9
}

async function both(script: (slurm: string) => string, times = 1): Promise<Pair> {
  const ours = await timed(cluster.first, script('env'))
  return [ours / times, (await timed(cluster.first, script(`env ${PEER}`))) / times]
}

/** The leader first. */
async function inOrder(): Promise<[TestNode, TestNode, TestNode]> {
  const leader = await cluster.leaderOf('slurm')
  return [leader, ...cluster.up.filter((node) => node !== leader)] as [TestNode, TestNode, TestNode]
}

/** One death for both: the node is our leader and the peer's controller. */
async function failover(): Promise<Pair> {
  await cluster.ready('slurm', ({ copies }) => copies === 3)
  const nodes = await inOrder()
  const [leader, , survivor] = nodes
  await startPeer(nodes)
  await survivor.read('sleep 6')
  await cluster.kill(leader)
  // New attempts each half second, so that no client's own back-off is measured.
  const job = (slurm: string, done: string): string =>
    `rm -f ${done}; until test -e ${done}; do { ${slurm} timeout 5 srun -w ${survivor.name} --overlap touch ${done} & } 2>/dev/null; sleep 0.5; done`
  const pair = await Promise.all([
    timed(survivor, job('env', 'ours')),
    timed(survivor, job(`env ${PEER}`, 'peer')),
  ])
  await cluster.restart(leader)
  await untilThere(survivor, CONVERGED_MS, 'test "$(sinfo -h -t idle -o %D)" = 3')
  return pair
}

const STREAM = `
import time
from mpi4py import MPI
world, message, count = MPI.COMM_WORLD, bytearray(4 << 20), 0
go = True
while go:
    for _ in range(8):
        world.Send(message, 1) if world.rank == 0 else world.Recv(message, 0)
    world.Barrier()
    count += 1
    if count == 1:
        start = time.monotonic()
    go = world.bcast(time.monotonic() - start < 3)
if world.rank == 0:
    print((count - 1) * 8 * len(message) / (time.monotonic() - start) / 1e6)
`

async function bandwidth(addressOf: (node: TestNode) => Promise<string> | string): Promise<Pair> {
  const [from, to] = cluster.started.nodes as [TestNode, TestNode]
  const ours = await from.read(`cd /tmp; srun -N2 -w node1,node2 python3 -c ${quoteWord(STREAM)}`)
  await to.read(
    'iperf3 --server --one-off --daemon; until ss -Hltn sport 5201 | grep -q .; do sleep 0.1; done',
  )
  const printed = await from.read(`iperf3 --client ${await addressOf(to)} --time 3 --omit 1 --json`)
  const { end } = JSON.parse(printed) as { end: { sum_received: { bits_per_second: number } } }
  return [Number(ours), end.sum_received.bits_per_second / 8e6]
}

async function useNetwork(network: string): Promise<void> {
  const install =
    'command -v iperf3 || { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y iperf3; }'
  await Promise.all(cluster.started.nodes.slice(0, 2).map((node) => node.read(install)))
  await cluster.desired.applyWith(
    `vars: {slurm_mpi_network: ${network}}\n`,
    cluster.first,
    '--wait',
  )
}

const ROWS: readonly Row[] = [
  {
    id: 'srun',
    title: '`srun -N3 hostname`, warm',
    peer: 'static SLURM',
    unit: 's',
    target: 1.2,
    measure: () =>
      both((slurm) => `for run in $(seq 10); do ${slurm} srun -N3 hostname || exit; done`, 10),
  },
  {
    id: 'array',
    title: 'a job array of 100 tasks',
    peer: 'default scheduler settings',
    unit: 's',
    target: 1 / 3,
    measure: () =>
      both(
        (slurm) =>
          `${slurm} sbatch --array 1-100 --output /dev/null --wrap true; while test -n "$(${slurm} squeue -h)"; do sleep 0.25; done`,
      ),
  },
  {
    id: 'mesh',
    title: 'MPI at 4 MiB over the mesh',
    peer: 'iperf3, same tunnel',
    unit: 'MB/s',
    target: 0.8,
    prepare: () => useNetwork('mesh'),
    measure: () => bandwidth(overlayOf),
  },
  {
    id: 'lan',
    title: 'MPI at 4 MiB on the LAN',
    peer: 'iperf3 on the LAN',
    unit: 'MB/s',
    target: 0.8,
    prepare: () => useNetwork('lan'),
    measure: () => bandwidth(({ ipv4 }) => ipv4),
  },
  {
    id: 'failover',
    title: "the controller's machine dies, until a new job has run",
    peer: 'backup controller, shared folder, `SlurmctldTimeout=10`',
    unit: 's',
    target: 1,
    measure: failover,
  },
]

function lineOf({ id, title, peer, unit, target }: Row, pairs: readonly Pair[]): string {
  const [ours, theirs] = [
    median(pairs.map(([own]) => own)),
    median(pairs.map(([, other]) => other)),
  ]
  const isMet = unit === 's' ? ours / theirs <= target : ours / theirs >= target
  const shown = (value: number): string => `${Number(value.toPrecision(3))} ${unit}`
  const goal = `${unit === 's' ? 'at most' : 'at least'} ${target.toFixed(2)}: ${isMet ? 'met' : 'missed'}`
  return `| ${[id, title, shown(ours), peer, shown(theirs), (ours / theirs).toFixed(2), goal, pairs.length].join(' | ')} |`
}

/** Rows that were not measured keep their line. */
function write(lines: ReadonlyMap<string, string>): void {
  const page = readFileSync(PAGE, 'utf8')
  const before = page.slice(page.indexOf(HEADING)).split('\n## ')[0] ?? ''
  const kept = (id: string) => before.split('\n').find((line) => line.startsWith(`| ${id} |`))
  const rows = ROWS.flatMap(({ id }) => lines.get(id) ?? kept(id) ?? [])
  const head = `${new Date().toISOString().slice(0, 10)}, ${machine()}\n\n| row | what | ours | peer | its figure | ratio | target | runs |\n${'|---'.repeat(8)}|`
  const text = before.replace(
    /^\d{4}-\d\d-\d\d, .*\n\n(?:\|.*\n)*/m,
    `${[head, ...rows].join('\n')}\n`,
  )
  writeFileSync(PAGE, replaceSection(page, HEADING, text))
}

try {
  await cluster.join(...cluster.started.nodes)
  await startPeer(await inOrder())
  await both((slurm) => `${slurm} srun -N3 hostname`)
  const lines = new Map<string, string>()
  for (const row of ROWS.filter(({ id }) => chosen === '' || chosen.split(' ').includes(id))) {
    await row.prepare?.()
    const pairs: Pair[] = []
    for (let round = 0; round < Number(rounds); round++) pairs.push(await row.measure())
    lines.set(row.id, lineOf(row, pairs))
    console.log(lines.get(row.id))
  }
  if (process.argv.includes('--write')) write(lines)
} finally {
  await cluster.started.remove()
  rmSync(shared, { recursive: true, force: true })
}
