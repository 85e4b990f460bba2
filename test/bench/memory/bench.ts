// `make bench SUITE=memory`: what each service needs on a node, and two totals beside those of the
// last release. `LAB=up PEERS=ours` uses the lab of `make up`.
import { setTimeout as sleep } from 'node:timers/promises'
import type { ServicesLab } from '../../lab/acceptance/lab.ts'
import { writeTable } from '../report.ts'
import { hasPeer, inLab, printRatio } from '../services-lab.ts'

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
  '`address`': [/^\S+controller-address\./, /^\S+-(?:leader-address|lan-address|name-sshd)\./],
  '`backup`': [/^\S+controller-backup\./],
  '`monitoring`': [/^\S+-(?:monitoring|exporter)\./, /^\S+-(?:prometheus|alertmanager)\./],
}

/** The agent with its guard against paging, and the controllers. */
const OWN = /^cluster-os(?:-resident)?\.|^\S+ +\S*python3 -I.*\bcontroller\b/

/** Programs give back what their start has needed. */
const SETTLE_MS = 180_000

function mebibytes(processes: string, pattern: RegExp | undefined): number {
  const own = [...processes.matchAll(/^(\d+) (.*)$/gm)].filter((line) =>
    pattern?.test(line[2] ?? ''),
  )
  return Math.round(own.reduce((sum, line) => sum + Number(line[1]), 0) / 1024)
}

/** The MiB of a pattern's processes, on the node where they take most. */
type Most = (pattern?: RegExp) => number

async function sample({ nodes }: ServicesLab): Promise<Most> {
  await sleep(SETTLE_MS)
  const lists = await Promise.all(nodes.map((node) => node.read(PROCESSES)))
  return (pattern) => Math.max(...lists.map((each) => mebibytes(each, pattern)))
}

const totalOf = (most: Most, column: 0 | 1): number =>
  Object.values(SERVICES).reduce((sum, patterns) => sum + most(patterns[column]), 0)

const tableOf = (most: Most): string[] => [
  '| service | MiB on every node | MiB more on its leader or server |',
  '|---|---|---|',
  ...Object.entries(SERVICES).map(
    ([name, [all, own]]) => `| ${name} | ${most(all)} | ${most(own)} |`,
  ),
  `| all | ${totalOf(most, 0)} | ${totalOf(most, 1)} |`,
  `| of that, the agent and the controllers | ${most(OWN)} | |`,
]

const ours = await inLab('ours', sample)
console.log(tableOf(ours).join('\n'))
if (process.argv.includes('--write')) writeTable('## Memory of each service', tableOf(ours))
if (hasPeer) {
  const release = await inLab('release', sample)
  console.log(tableOf(release).join('\n'))
  printRatio('MiB of all services on every node', totalOf(ours, 0), totalOf(release, 0), 0.75)
  printRatio('MiB of the agent and the controllers', ours(OWN), release(OWN), 0.6)
}
