// `make bench SUITE=kubernetes`: founding; then a server's death and the idle agent, with
// all services on.
//
//   node test/bench/kubernetes/bench.ts ROUNDS ROWS [--write]
import { setTimeout as sleep } from 'node:timers/promises'
import { Cluster } from '../../lab/cluster.ts'
import { Environments } from '../../lab/environments.ts'
import { converge, podNodes } from '../../lab/kubernetes.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { until } from '../../lab/wait.ts'
import { isChosen, type Pair, type Row, runRows } from '../ratios.ts'
import { median } from '../report.ts'
import { failover } from '../slurm/failover.ts'
import { founding } from './founding.ts'

const SERVICES =
  'users slurm accounting shared environments tools kubernetes jupyterhub monitoring system'.split(
    ' ',
  )
const IDLE_S = 120
const MOVED_MS = 900_000

const cluster = await Cluster.start(3, isChosen('ready') ? 'environments' : 'all')
const nodes = cluster.started.nodes as [TestNode, TestNode, TestNode]
const [first, , last] = nodes
let operator: Environments
let founded: Pair

/** The peer's pod tolerates our taint, so only Kubernetes' own defaults move it. */
async function death(): Promise<Pair> {
  const others = 'node2 node3'
  await revive()
  await last.read(
    `kubectl delete deployment ours peer --ignore-not-found; kubectl cordon ${others}`,
  )
  for (const name of ['ours', 'peer']) {
    await last.read(`kubectl create deployment ${name} --image localhost/base:1 -- sleep inf`)
  }
  const tolerant =
    '{"spec":{"template":{"spec":{"tolerations":[{"key":"cluster-os/down","operator":"Exists"}]}}}}'
  await last.read(`kubectl patch deployment peer -p '${tolerant}'`)
  await last.read(
    `kubectl rollout status deployment/ours deployment/peer; kubectl uncordon ${others}`,
  )
  await cluster.kill(first)
  const startMs = performance.now()
  const moved = async (name: string): Promise<number> => {
    const hasMoved = async (): Promise<boolean> => {
      await sleep(1000)
      return (await podNodes(last, `app=${name}`)).some((node) => node !== first.name)
    }
    await until(`${name} moves`, hasMoved, undefined, MOVED_MS)
    return (performance.now() - startMs) / 1000
  }
  return [await moved('ours'), await moved('peer')]
}

async function revive(): Promise<void> {
  if (cluster.up.includes(first)) return
  await cluster.restart(first)
  await cluster.ready('kubernetes')
}

/** Of the agent and the controllers, with the programs that they ran: CPU in ms/s, and MiB. */
async function idle(): Promise<Pair> {
  const units = "cluster-os 'cluster-os-controller-*' cluster-os-kubernetes cluster-os-environments"
  const sum = async (file: string, term: string): Promise<number> =>
    Number(
      await last.read(`cat $(systemctl show -P MainPID ${units} | sed -n 's,^[1-9].*,/proc/&/${file},p') |
        awk '${term} END { print sum }'`),
    )
  const used = (): Promise<number> => sum('stat', '{ sum += 10 * ($14 + $15 + $16 + $17) }')
  await last.read('systemctl restart cluster-os')
  await converge(last)
  await sleep(60_000)
  const before = await used()
  await sleep(IDLE_S * 1000)
  const resident = await sum('smaps_rollup', '/^Pss:/ { sum += $2 / 1024 }')
  return [((await used()) - before) / IDLE_S, resident]
}

async function keepOnly(...kept: readonly string[]): Promise<void> {
  const off = SERVICES.filter((role) => !kept.includes(role)).map((role) => `${role}: {state: off}`)
  await operator.operated(
    `config apply --force ${await operator.write(`roles: {${off.join(', ')}}\n`)}`,
  )
}

async function slurmDeaths(): Promise<number> {
  const times: number[] = []
  for (const _ of isChosen('failover') ? [1, 2, 3] : []) {
    times.push(...(await failover(cluster, 'env')))
    await converge(last)
  }
  return median(times)
}

let compared: Promise<Record<'failover' | 'cpu' | 'rss', Pair>> | undefined

/** With all services and without. Once, and last: it switches them off. */
function compare(): NonNullable<typeof compared> {
  compared ??= (async () => {
    await revive()
    const [cpu, rss] = await idle()
    const withAll = await slurmDeaths()
    await keepOnly('users', 'slurm')
    const alone = await slurmDeaths()
    await keepOnly()
    const [meshCpu, meshRss] = await idle()
    return { failover: [withAll, alone], cpu: [cpu, meshCpu], rss: [rss, meshRss] } as const
  })()
  return compared
}

const ROWS: readonly Row[] = [
  {
    id: 'ready',
    title: 'three servers are Ready',
    peer: 'kubeadm and units, by a script',
    unit: 's',
    target: 1.5,
    measure: async () => founded,
  },
  {
    id: 'death',
    title: 'a server dies, until its pod runs elsewhere',
    peer: "Kubernetes' defaults",
    unit: 's',
    target: 0.12,
    measure: death,
  },
  {
    id: 'failover',
    title: "SLURM's leader dies with all services on, until a new job has run",
    peer: 'the same with SLURM alone',
    unit: 's',
    target: 1.3,
    measure: async () => (await compare()).failover,
  },
  {
    id: 'cpu',
    title: 'CPU of the idle agent and controllers, all services on',
    unit: 'ms/s',
    target: 2,
    peer: 'the mesh alone',
    measure: async () => (await compare()).cpu,
  },
  {
    id: 'rss',
    title: 'their memory',
    unit: 'MiB',
    target: 1.3,
    peer: 'the mesh alone',
    measure: async () => (await compare()).rss,
  },
]

try {
  await cluster.join(...nodes)
  operator = await Environments.on(last, cluster)
  await cluster.ready('mesh')
  await operator.addPacked('role.kubernetes')
  if (isChosen('ready')) {
    await operator.operate('config set vars.kubernetes_distribution upstream')
    founded = await founding(nodes, operator)
    for (const role of SERVICES) {
      await operator.operate(`config set roles.${role}.state on --no-wait`)
    }
  }
  await operator.addPacked('role.jupyter', 'role.vscode', 'role.tools')
  await operator.operate('user add demo')
  await converge(last)
  await runRows('## Kubernetes', ROWS)
} finally {
  await cluster.started.remove()
}
