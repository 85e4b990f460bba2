// `make bench SUITE=pool`: jobs and notebooks on a server and a worker.
//
//   node test/bench/pool/bench.ts ROUNDS ROWS [--write]
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ServicesLab } from '../../lab/acceptance/lab.ts'
import { startNotebook, stopAllNotebooks } from '../../lab/acceptance/pool.ts'
import { sbatch } from '../../lab/acceptance/slurm.ts'
import { cellCommand, converge, runCell, untilServers } from '../../lab/kubernetes.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { untilThere } from '../../lab/wait.ts'
import { type Pair, runRows } from '../ratios.ts'

const PYTHON = '$(echo /opt/cluster-os/envs/role.jupyter/*/bin/python)'
const WORK = `import time
began = time.monotonic()
sum(map(hash, range(100_000_000)))
print(time.monotonic() - began)`
const UNITS = 'cluster-os-kubernetes kubelet kube-proxy kube-containerd'

const lab = new ServicesLab(2)
let worker: TestNode

async function start(): Promise<number> {
  const { stderr } = await lab.node.sh(cellCommand('kubernetes', 'pass', false))
  return Number(stderr) || assert.fail(stderr)
}

async function fullQueue(): Promise<Pair> {
  const idle = await start()
  await sbatch(lab, 'other', 'sleep 3000', '--array 1-200 -o /dev/null')
  await untilThere(lab.node, 'test $(squeue -h -t R | wc -l) = 3 || ! sleep 1')
  const full = await start()
  await lab.node.read('scancel -u other')
  await lab.untilNothingRuns()
  return [full, idle]
}

/** The slowest task's time. */
async function job(options: string): Promise<number> {
  const times = await lab.as('demo', `srun ${options} ${PYTHON} -c ${quoteWord(WORK)}`)
  return Math.max(...times.split('\n').map(Number))
}

async function wholeWorker(): Promise<Pair> {
  const options = `--nodelist ${worker.name} --ntasks 2`
  const ours = await job(options)
  await worker.read(`systemctl stop ${UNITS}`)
  const peer = await job(options)
  await worker.read(`systemctl start ${UNITS}`)
  await converge(lab.node)
  return [ours, peer]
}

try {
  await lab.start('users,slurm,environments,kubernetes,jupyterhub')
  const [server] = await untilServers(lab.cluster, 1)
  worker = lab.cluster.up.find((node) => node !== server) ?? assert.fail()
  await runRows('## One pool', [
    {
      id: 'full',
      title: 'a notebook starts while the queue is full',
      peer: 'the same on an idle cluster',
      unit: 's',
      target: 1.3,
      measure: fullQueue,
    },
    {
      id: 'worker',
      title: 'a job that fills both cores of a worker',
      peer: 'the same with Kubernetes stopped there',
      unit: 's',
      target: 1.05,
      measure: wholeWorker,
    },
    {
      id: 'cell',
      title: 'a cell that computes, in a small notebook on a quiet node',
      peer: 'a job with one core',
      unit: 's',
      target: 1.1,
      prepare: () => startNotebook(lab.node, 'demo/selftest', { memory: 1 }),
      measure: async () => [Number(await runCell(lab.node, 'kubernetes', WORK)), await job('-n 1')],
    },
  ])
  await stopAllNotebooks(lab.node)
} finally {
  await lab.cluster.started.remove()
}
