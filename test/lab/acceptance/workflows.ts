// The programs of examples/workflows, run by demo as docs/use/jobs.md says.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import type { Suite } from '../../harness.ts'
import { put } from '../agents.ts'
import { runCell } from '../kubernetes.ts'
import { answering, listeners } from '../outsider.ts'
import { until, untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const EXAMPLES = join(ROOT, 'examples/workflows')
/** There are 49,098 primes below 600,000. */
const ON_SEVERAL_NODES = /^49098 primes, counted on node\d( node\d)+$/m

/** Loaded by every Python of a test, in jobs too. It records and refuses outside addresses. */
const NO_CALLS_OUT = `import ipaddress, os, socket, sys
def is_inside(host):
    try:
        return not ipaddress.ip_address(host).is_global
    except ValueError:
        return "." not in host
def check(event, args):
    if event in ("socket.connect", "socket.sendto") and isinstance(args[1], tuple):
        host = args[1][0]
    elif event in ("socket.getaddrinfo", "socket.gethostbyname"):
        host = args[0]
    else:
        return
    if isinstance(host, str) and not is_inside(host):
        # Connecting a UDP socket sends nothing: Dask looks up a route that way.
        if event != "socket.connect" or args[0].type != socket.SOCK_DGRAM:
            with open(os.path.dirname(__file__) + "/calls", "a") as file:
                print(event, host, file=file)
        raise OSError("outside of the lab: " + host)
sys.addaudithook(check)
`

/** Runs a script with the module loaded, in a new copy of the examples. */
async function run(lab: ServicesLab, script: string): Promise<string> {
  const folder = await lab.as('demo', 'mktemp -d ~/workflows-XXXXXX')
  try {
    for (const name of readdirSync(EXAMPLES)) {
      await put(lab.node, readFileSync(join(EXAMPLES, name)), `${folder}/${name}`)
    }
    await put(lab.node, Buffer.from(NO_CALLS_OUT), `${folder}/sitecustomize.py`)
    await lab.node.read(`chown -R demo: ${folder}`)
    const start = `cd ${folder}; touch calls; module load workflows; export PYTHONPATH=$PWD`
    const output = await lab.as('demo', `${start}\n${script}`)
    assert.equal(await lab.as('demo', `cat ${folder}/calls`), '')
    return output
  } finally {
    await lab.tryAs('demo', `rm -rf ${folder}`)
  }
}

const START_SCHEDULER = `import socket, subprocess
line = "module load workflows; exec dask scheduler >/dev/null 2>&1"
scheduler = subprocess.Popen(["bash", "-lc", line])
print(socket.gethostname())`

/** Through the hub and the notebook's proxy, as the browser asks. */
const askDashboard = (hub: string): string => `import os, ssl, urllib.request as r
url = "${hub}" + os.environ["JUPYTERHUB_SERVICE_PREFIX"] + "proxy/8787/status"
request = r.Request(url, headers={"Authorization": "token " + os.environ["JUPYTERHUB_API_TOKEN"]})
print(r.urlopen(request, context=ssl._create_unverified_context()).read().decode())`

async function assertSchedulerIsInside(lab: ServicesLab): Promise<void> {
  const name = await runCell(lab.node, 'slurm', START_SCHEDULER)
  try {
    const node = lab.nodes.find((each) => each.name === name) ?? assert.fail(name)
    await untilThere(lab.othersOf(node)[0], `bash -c '</dev/tcp/${name}/8786'`)
    const ports = (await listeners(node)).filter(([, , port]) => port === 8786 || port === 8787)
    assert.equal(ports.filter(([, host]) => host === node.ipv4).length, 2)
    assert.deepEqual(await answering(node, ports), [])
    const page = await runCell(lab.node, 'slurm', askDashboard(lab.hubUrl))
    assert.match(page, /<title>Dask[^]*bokeh\.min\.js/)
  } finally {
    await runCell(lab.node, 'slurm', 'scheduler.kill()', false)
  }
}

const IN_NOTEBOOK = `from dask_jobqueue import SLURMCluster
import os, ssl, sys, urllib.request as r
with SLURMCluster(cores=1, memory="1GB", n_workers=1) as cluster, cluster.get_client() as client:
    print(client.submit(os.getenv, "SLURM_JOB_NAME").result(timeout=300))
    token = {"Authorization": "token " + os.environ["JUPYTERHUB_API_TOKEN"]}
    request = r.Request(sys.argv[1] + client.dashboard_link, headers=token)
    print(r.urlopen(request, context=ssl._create_unverified_context()).read().decode())`

async function assertDaskInNotebook(lab: ServicesLab): Promise<void> {
  const words = [
    'bash',
    '-c',
    'module load workflows; python -c "$0" "$1" 2>&1',
    IN_NOTEBOOK,
    lab.hubUrl,
  ]
  const cell = `import subprocess\nprint(subprocess.run(${JSON.stringify(words)}, stdout=-1, text=True).stdout)`
  for (const where of ['slurm', 'kubernetes'] as const) {
    assert.match(await runCell(lab.node, where, cell, false), /^dask-worker$[^]*<title>Dask/m)
  }
}

export function workflowTests(test: Suite, lab: ServicesLab): void {
  const stateOf = (id: string | undefined): Promise<string> =>
    lab.as('demo', `sacct --noheader --allocations --format State --jobs ${id}`)

  test.campaign('workflows: a node builds the environment of the four tools', async () => {
    const file = await lab.operator.write(readFileSync(join(EXAMPLES, 'environment.yml'), 'utf8'))
    await lab.operator.operated(`env add workflows ${file}`)
    assert.equal((await lab.operator.newest('workflows')).state, 'in use')
  })

  test.campaign('workflows: Dask computes on several nodes, and reports a failure', async () => {
    const output = await run(
      lab,
      `python primes_dask.py
dask config get jobqueue.slurm.interface`,
    )
    assert.match(output, /^cos0$/m)
    assert.match(output, ON_SEVERAL_NODES)
    assert.match(output, /^a task failed: primes begin at 2$/m)
  })

  test.campaign('workflows: Dask is closed to the LAN, and the notebook has its dashboard', () =>
    assertSchedulerIsInside(lab),
  )

  test.campaign(
    'workflows: a notebook starts Dask workers as jobs, and links to the dashboard',
    () => assertDaskInNotebook(lab),
  )

  test.campaign('workflows: submitit computes on three nodes, and reports a failure', async () => {
    const output = await run(lab, 'python primes_submitit.py')
    assert.match(output, /^49098 primes, counted on node1 node2 node3$/m)
    const [, id] = /^job (\d+) failed:[^]*ValueError: primes begin at 2/m.exec(output) ?? []
    assert.notEqual(id, undefined, output)
    await until(
      'sacct has the failure',
      async () => (await stateOf(id)) === 'FAILED',
      () => stateOf(id),
    )
  })

  test.campaign('workflows: Parsl computes on several nodes, and reports a failure', async () => {
    const output = await run(lab, 'python primes_parsl.py')
    assert.match(output, ON_SEVERAL_NODES)
    assert.match(output, /^a task failed: primes begin at 2$/m)
  })

  test.campaign(
    'workflows: Snakemake computes on several nodes, and reports a failure',
    async () => {
      const snakemake = 'snakemake --executor slurm --jobs 6'
      const output = await run(
        lab,
        `${snakemake}
cat primes.txt
${snakemake} parts/none.txt 2>&1 || echo "exit code $?"`,
      )
      assert.match(output, ON_SEVERAL_NODES)
      const [, id] = /SLURM-job '(\d+)' failed[^]*^exit code 1$/m.exec(output) ?? []
      assert.notEqual(id, undefined, output)
      assert.equal(await stateOf(id), 'FAILED')
    },
  )

  test.campaign('workflows: their environment is removed', async () => {
    await lab.operator.operated('env remove workflows')
    assert.notEqual((await lab.tryAs('demo', 'module load workflows')).exitCode, 0)
  })
}
