// `make bench SUITE=environments`: the lab's environment and artifacts on five nodes.
//
//   node test/bench/environments/bench.ts ROUNDS ROWS [--write]
import { execFileSync } from 'node:child_process'
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { trustLikeThisMachine } from '../../../lab/environment.ts'
import { buildHere } from '../../../lab/packed.ts'
import { hasProgram } from '../../../tooling/programs.ts'
import { Cluster } from '../../lab/cluster.ts'
import { Environments, example } from '../../lab/environments.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { untilThere } from '../../lab/wait.ts'
import { isChosen, type Pair, type Row, runRows, seconds, timed } from '../ratios.ts'
import { ownRows } from './own.ts'

const VERSION = '0123456789'
const PREFIX = `/opt/cluster-os/envs/demo/${VERSION}`
const TRAILER_BYTES = 4096
const MIB = 2 ** 20

const shared = mkdtempSync(join(tmpdir(), 'cluster-os-bench-'))
chmodSync(shared, 0o755)
// The rows of a user's own environment need neither the packed file nor five nodes.
const isOwnOnly = !['warm', 'cold', 'spread', 'sent', 'memory'].some(isChosen)
const packed = isOwnOnly
  ? Buffer.alloc(0)
  : readFileSync(await buildHere(shared, 'demo', example('demo.yml'), VERSION))
const cluster = await Cluster.start(isOwnOnly ? 3 : 5, 'environments', { shared })
const { nodes } = cluster.started
const [first, second] = nodes as [TestNode, TestNode]
let operator: Environments
let spreads = 0
const sent: Pair[] = []

const onAll = (script: string) => Promise.all(nodes.map((node) => node.read(script)))

const counter = async () => Number(await first.read('cat /sys/class/net/cos0/statistics/tx_bytes'))

/** Padding makes it another artifact each time, so that no node has it. */
async function spread(): Promise<number> {
  if (spreads++ > 0) await operator.operated('env remove demo')
  const parts = [packed.subarray(0, -TRAILER_BYTES), Buffer.alloc(spreads * TRAILER_BYTES)]
  writeFileSync(
    join(shared, 'next.env'),
    Buffer.concat([...parts, packed.subarray(-TRAILER_BYTES)]),
  )
  const before = await counter()
  const took = await seconds(() => operator.operated('env add demo /mnt/shared/next.env'))
  sent.push([((await counter()) - before) / MIB, packed.length / MIB])
  return took
}

async function mounted(): Promise<void> {
  if (spreads === 0) await spread()
  await second.read(`test -e /srv/local || cp -a ${PREFIX} /srv/local`)
}

async function imports(before: () => void, times: number): Promise<Pair> {
  const once = async (prefix: string): Promise<number> => {
    before()
    const script = `${prefix}/bin/python -c 'import numpy, mpi4py'`
    return (await timed(second, `for run in $(seq ${times}); do ${script} || exit; done`)) / times
  }
  return [await once(PREFIX), await once('/srv/local')]
}

function dropCaches(): void {
  execFileSync('sync')
  writeFileSync('/proc/sys/vm/drop_caches', '1')
}

/** The peak of a fetching agent, which starts afresh for it. */
async function peakMib(megabytes: number): Promise<number> {
  await second.read('systemctl restart cluster-os')
  await first.read(`head -c ${megabytes}000000 /dev/urandom >/root/data`)
  const sha256 = await first.read('cluster-os artifact add /root/data')
  const pinned = `roles: {environments: {artifacts: {data: ${sha256}}}}\n`
  await operator.operated(`config apply --force ${await operator.write(pinned)}`)
  await untilThere(second, `test -e /var/lib/cluster-os/state/artifacts/${sha256}`)
  const status = await second.read('cat /proc/$(systemctl show -P MainPID cluster-os)/status')
  await onAll('rm -f /root/data')
  return Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1024
}

const LOCAL = { peer: 'the same as a local folder', unit: 's', prepare: mounted } as const

const SPREAD: Row = {
  id: 'spread',
  title: 'a packed environment reaches 5 nodes',
  peer: '`micromamba create` from the lock on each',
  unit: 's',
  target: 0.5,
  prepare: async () => {
    await mounted()
    await first.read('cluster-os env show demo --lock >/tmp/lock')
    writeFileSync(join(shared, 'demo.lock'), `${await first.read('cat /tmp/lock')}\n`)
    const program = execFileSync('which', ['micromamba'], { encoding: 'utf8' }).trim()
    copyFileSync(program, join(shared, 'micromamba'))
  },
  measure: async () => {
    const create =
      '/mnt/shared/micromamba create -qy -r /srv/mamba -n demo -f /mnt/shared/demo.lock'
    await onAll('rm -rf /srv/mamba')
    return [await spread(), await seconds(() => onAll(create))]
  },
}

const ROWS: readonly Row[] = [
  {
    id: 'warm',
    title: '`import numpy, mpi4py`, warm',
    target: 1.1,
    measure: () => imports(() => undefined, 20),
    ...LOCAL,
  },
  {
    id: 'cold',
    title: 'the same, cold',
    target: 1.3,
    measure: () => imports(dropCaches, 1),
    ...LOCAL,
  },
  ...(hasProgram('micromamba') ? [SPREAD] : []),
  {
    id: 'sent',
    title: 'what the first holder sends meanwhile',
    peer: 'one copy',
    unit: 'MiB',
    target: 2,
    measure: async () => {
      if (sent.length === 0) await spread()
      return sent.pop() as Pair
    },
  },
  {
    id: 'memory',
    title: "an agent's peak while it fetches 1 GB",
    peer: 'the same for 100 MB',
    unit: 'MiB',
    target: 1.5,
    measure: async () => [await peakMib(1000), await peakMib(100)],
  },
  ...ownRows(cluster, second, () => operator),
]

try {
  if (!hasProgram('micromamba')) console.log('spread: not run, as micromamba is not installed')
  await trustLikeThisMachine(nodes)
  await cluster.join(...nodes)
  operator = await Environments.on(first, cluster)
  await cluster.ready('environments')
  await runRows('## Environments and artifacts', ROWS)
} finally {
  await cluster.started.remove()
  rmSync(shared, { recursive: true, force: true })
}
