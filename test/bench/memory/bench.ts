// `make bench SUITE=memory`: what each service needs on a node. LAB=up uses the lab of `make up`.
// ROWS=release compares two new labs instead: one of the last release, and one of this checkout.
import { setTimeout as sleep } from 'node:timers/promises'
import { ensurePackage } from '../../../lab/agents.ts'
import { ROOT } from '../../../lab/site.ts'
import { ServicesLab } from '../../lab/acceptance/lab.ts'
import type { Cluster } from '../../lab/cluster.ts'
import { startRelease } from '../../lab/release-lab.ts'
import { LAST_RELEASE, type Release, releasedCheckout } from '../../lab/released.ts'
import { writeTable } from '../report.ts'

/** A line for each process: its proportional set size in KiB, its unit and its command. */
const PROCESSES = `ps -ww -eo pid=,unit:80=,args= | while read -r pid rest; do
  echo $(awk '/^Pss:/ { print $2 }' /proc/$pid/smaps_rollup 2>/dev/null) "$rest"
done`

/** By service: its processes on every node, and on its servers only. */
const SERVICES: Readonly<Record<string, readonly [RegExp, RegExp?]>> = {
  'the agent and the mesh': [/^(?:cluster-os(?:-gate|-resident|-watch)?|cos0)\./],
  '`users`, `system`, `tools` and `environments`': [/^\S+-(?:users|system|tools|environments)\./],
  '`slurm`': [/^(?:slurmd|munge|\S+controller-slurm)\./, /^(?:slurmctld|\S+leader-slurm)\./],
  '`accounting`': [
    /^\S+controller-accounting\./,
    /^(?:slurmdbd|\S+-(?:leader-accounting|accounting-db))\./,
  ],
  '`shared`': [/^\S+-shared\./, /^glusterd\./],
  '`kubernetes`': [
    /^(?:\S+-kubernetes|kubelet|kube-(?:\S*proxy|containerd|network))\.|^- +\S*coredns/,
    /^kube-(?:apiserver|controller-manager|etcd|scheduler)\./,
  ],
  '`jupyterhub`': [/^\S+-jupyterhub\./, /^- .*role\.jupyter/],
  '`backup`': [/^\S+controller-backup\./],
  '`monitoring`': [/^\S+-(?:monitoring|exporter)\./, /^\S+-(?:prometheus|alertmanager)\./],
}

/** The agent with its guard against paging, and the controllers. */
const OWN = /^cluster-os(?:-resident)?\.|launch(?:\.py)? \S+\/controller(?: |$)/

const TARGETS = [
  ['all', 'all services on every node', 0.75],
  ['own', 'the agent and the controllers', 0.6],
] as const
/** Programs give back what their start has needed. */
const SETTLE_MS = 180_000

function mebibytes(processes: string, pattern: RegExp | undefined): number {
  const own = [...processes.matchAll(/^(\d+) (.*)$/gm)].filter((line) =>
    pattern?.test(line[2] ?? ''),
  )
  return Math.round(own.reduce((sum, line) => sum + Number(line[1]), 0) / 1024)
}

/** Gives the MiB of a pattern's processes, on the node where they take most. */
async function sample(cluster: Cluster): Promise<(pattern?: RegExp) => number> {
  await sleep(SETTLE_MS)
  const nodes = await Promise.all(cluster.up.map((node) => node.read(PROCESSES)))
  return (pattern) => Math.max(...nodes.map((each) => mebibytes(each, pattern)))
}

async function byService(): Promise<void> {
  const lab = new ServicesLab()
  await lab.start()
  const most = await sample(lab.cluster).finally(() => lab.cluster.started.remove())
  const rows = Object.entries(SERVICES).map(
    ([name, [all, servers]]) => [name, most(all), most(servers)] as const,
  )
  const total = (column: 1 | 2): number => rows.reduce((sum, row) => sum + row[column], 0)
  const table = [
    '| service | MiB on every node | MiB more on its leader or server |',
    '|---|---|---|',
    ...[...rows, ['all', total(1), total(2)]].map((row) => `| ${row.join(' | ')} |`),
  ]
  console.log(table.join('\n'))
  if (process.argv.includes('--write')) writeTable('## Memory of each service', table)
}

async function totalsOf(release: Release): Promise<{ all: number; own: number }> {
  const { cluster } = await startRelease(release)
  const most = await sample(cluster).finally(() => cluster.started.remove())
  return { all: Object.values(SERVICES).reduce((sum, [all]) => sum + most(all), 0), own: most(OWN) }
}

async function besideRelease(): Promise<void> {
  const before = await totalsOf(await releasedCheckout(LAST_RELEASE))
  const now = await totalsOf({ folder: ROOT, deb: await ensurePackage() })
  for (const [key, title, target] of TARGETS) {
    const ratio = now[key] / before[key]
    const result = `at most ${target}: ${ratio <= target ? 'met' : 'missed'}`
    console.log(`${title}: ${now[key]} MiB against ${before[key]}, ${ratio.toFixed(2)}; ${result}`)
  }
}

await (process.argv[3] === 'release' ? besideRelease() : byService())
