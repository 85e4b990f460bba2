// `make bench SUITE=memory`: what each service needs on a node. LAB=up uses the lab of `make up`.
import { ServicesLab } from '../../lab/acceptance/lab.ts'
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
  '`monitoring`': [/^\S+-(?:monitoring|exporter)\./, /^\S+-(?:prometheus|alertmanager)\./],
}

function mebibytes(processes: string, pattern: RegExp | undefined): number {
  const own = [...processes.matchAll(/^(\d+) (.*)$/gm)].filter((line) =>
    pattern?.test(line[2] ?? ''),
  )
  return Math.round(own.reduce((sum, line) => sum + Number(line[1]), 0) / 1024)
}

const lab = new ServicesLab()
try {
  await lab.start()
  const nodes = await Promise.all(lab.nodes.map((node) => node.read(PROCESSES)))
  const most = (pattern?: RegExp) => Math.max(...nodes.map((each) => mebibytes(each, pattern)))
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
} finally {
  await lab.cluster.started.remove()
}
