// `make bench SUITE=slurm`: SLURM and MPI on three lab nodes, each row in turns with its peer.
//
//   node test/bench/slurm/bench.ts ROUNDS ROWS [--write]
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { overlayOf } from '../../lab/agents.ts'
import { Cluster } from '../../lab/cluster.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { type Pair, type Row, runRows, timed } from '../ratios.ts'
import { failover, inOrder } from './failover.ts'
import { PEER, sameWork, startPeer } from './peer.ts'

const HEADING = '## SLURM and MPI'
const shared = mkdtempSync(join(tmpdir(), 'cluster-os-bench-'))
chmodSync(shared, 0o755)
const cluster = await Cluster.start(3, 'users,slurm,accounting', { shared })

async function both(script: (slurm: string) => string, times = 1): Promise<Pair> {
  const ours = await timed(cluster.first, script('env'))
  return [ours / times, (await timed(cluster.first, script(`env ${PEER}`))) / times]
}

async function warmPeer(more: readonly string[] = []): Promise<void> {
  await startPeer(await inOrder(cluster), more)
  await both((slurm) => `${slurm} srun -N3 hostname`)
}

/** One death for both: the node is our leader and the peer's controller. */
async function death(): Promise<Pair> {
  await startPeer(await inOrder(cluster))
  return (await failover(cluster, 'env', `env ${PEER}`)) as [number, number]
}

const SBATCH = 'sbatch --hold --output /dev/null --wrap true >/dev/null'
const emptyQueues = () =>
  both(
    (slurm) =>
      `${slurm} scancel --user root; while test -n "$(${slurm} squeue -h)"; do sleep 0.25; done`,
  )

const submitMany = (count: number): Promise<Pair> =>
  both((slurm) => `seq ${count} | xargs -P 10 -I % ${slurm} ${SBATCH}`)

const oneSbatch = (id: string, queued: number, moreMs: number): Row => ({
  id,
  title: `one \`sbatch\`, with ${queued} jobs queued`,
  peer: `stock SLURM, which saves nothing first, plus ${moreMs} ms`,
  unit: 's',
  target: 1,
  prepare: async () => {
    await warmPeer()
    await emptyQueues()
    await submitMany(queued)
  },
  measure: async () => {
    const [ours, stock] = await both(
      (slurm) => `for run in $(seq 10); do ${slurm} ${SBATCH} || exit; done`,
      10,
    )
    return [ours, stock + moreMs / 1000]
  },
})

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
    title: '`srun -N3 hostname`, warm, with accounting',
    peer: 'static SLURM with the same prolog, epilog, private /tmp and accounting',
    unit: 's',
    target: 1.3,
    prepare: async () => warmPeer(await sameWork(cluster.first)),
    measure: () =>
      both((slurm) => `for run in $(seq 10); do ${slurm} srun -N3 hostname || exit; done`, 10),
  },
  {
    id: 'array',
    title: 'a job array of 100 tasks',
    peer: 'default scheduler settings',
    unit: 's',
    target: 1 / 3,
    prepare: warmPeer,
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
    title: "the controller's machine dies, until a new job has run, with a job waiting",
    peer: 'backup controller, shared folder, `SlurmctldTimeout=10`',
    unit: 's',
    target: 0.8,
    measure: death,
  },
  // These come last, as SLURM remembers their jobs for five minutes.
  oneSbatch('sbatch', 20, 100),
  {
    id: 'burst',
    title: '1,000 `sbatch` calls from ten clients',
    peer: 'stock SLURM',
    unit: 's',
    target: 2,
    prepare: warmPeer,
    measure: async () => {
      await emptyQueues()
      return submitMany(1000)
    },
  },
  oneSbatch('sbatch-5000', 5000, 300),
]

try {
  await cluster.join(...cluster.started.nodes)
  await cluster.ready('accounting')
  await runRows(HEADING, ROWS)
} finally {
  await cluster.started.remove()
  rmSync(shared, { recursive: true, force: true })
}
