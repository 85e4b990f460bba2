// `make bench SUITE=notebooks`: the start of a notebook, with all services on. LAB=up uses the
// running lab of `make up`.
//
//   node test/bench/notebooks/bench.ts ROUNDS ROWS [--write]
import { ServicesLab } from '../../lab/acceptance/lab.ts'
import { type Pair, runRows, timed } from '../ratios.ts'
import { classRow } from './class.ts'

const BIN = '$(echo /opt/cluster-os/envs/role.jupyter/*/bin)'
const LAB = `${BIN}/jupyter-lab --no-browser --LabApp.news_url=None --LabApp.extension_manager=readonly --LanguageServerManager.autodetect=False`
const BY_HAND = { peer: '`jupyter-lab` by hand', unit: 's', target: 2 } as const

const lab = new ServicesLab()

async function notebook(where: string): Promise<Pair> {
  const last = lab.nodes[2]
  const script = '/usr/share/cluster-os/tasks/jupyterhub/hub/run_cell.py'
  const { stderr } = await last.sh(`${BIN}/python -IB ${script} demo ${where} pass`)
  const start = `systemd-run --quiet --collect --unit by-hand --uid demo --working-directory ~demo ${LAB} --port 8899`
  const peer = await timed(
    last,
    `${start}; until busybox wget -qO- http://127.0.0.1:8899/api 2>&-; do sleep 0.1; done`,
  )
  await last.read('systemctl stop by-hand')
  return [Number(stderr), peer]
}

try {
  await lab.start()
  await runRows('## Notebooks', [
    {
      id: 'pod',
      title: 'a notebook starts in a pod',
      measure: () => notebook('kubernetes'),
      ...BY_HAND,
    },
    {
      id: 'job',
      title: 'a notebook starts in a job',
      measure: () => notebook('slurm'),
      ...BY_HAND,
    },
    classRow(lab, LAB),
  ])
} finally {
  await lab.cluster.started.remove()
}
