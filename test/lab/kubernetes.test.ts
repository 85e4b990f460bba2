// (Campaign.) A new cluster with all services, as `make up` has it: Kubernetes assembles itself,
// and notebooks run on it and on SLURM with the same environment and the same home. It needs both
// cores of a small machine for itself.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { overlayOf, put, untilThere } from './agents.ts'
import { logIn, openBrowser, runCell, screenshot, startNotebook, stopNotebook } from './browser.ts'
import { Cluster, CONVERGED_MS } from './cluster.ts'
import { batch, Environments, outputOf } from './environments.ts'
import { asDemo, untilState } from './jobs.ts'
import * as kubernetes from './kubernetes.ts'
import { nodesAt, type TestNode } from './nodes.ts'

const test = labSuite('lab/kubernetes', { costSeconds: 0, timeoutMs: 1_700_000, campaign: true })

const PASSWORD = 'correct horse'

const ALLREDUCE = `#!/bin/bash
#SBATCH --nodes=3 --ntasks-per-node=1 --constraint=env_demo
module load demo
srun python -c '
import numpy, mpi4py
from mpi4py import MPI
world, total = MPI.COMM_WORLD, numpy.zeros(1)
world.Allreduce(numpy.array([world.rank + 1.0]), total)
names = world.gather(MPI.Get_processor_name())
if world.rank == 0: print(total[0], *sorted(names), numpy.__file__, mpi4py.__file__)'
`

let cluster: Cluster
let operator: Environments

test.before(async () => {
  cluster = await Cluster.start(4, 'all')
  await cluster.join(...nodesAt(cluster.started, 3, 1, 2))
  operator = await Environments.on(cluster.first, cluster)
  await cluster.ready('mesh')
  await operator.addPacked('role.kubernetes', 'role.jupyter', 'demo')
  await put(operator.node, Buffer.from(PASSWORD), '/root/demo-password')
  const changes = ['user add demo --user-password-file /root/demo-password', 'user add other']
  for (const words of changes) assert.equal((await operator.operate(words)).exitCode, 0)
  await kubernetes.converge(operator.node)
})

test.after(() => cluster.started.remove())

test('three servers are Ready, and the whole selftest passes', async () => {
  const { node } = operator
  const listed = await node.read('kubectl get nodes --no-headers')
  assert.equal(listed.match(/ Ready +control-plane/g)?.length, 3, listed)
  const { exitCode, stdout } = await node.sh('cluster-os selftest --wait')
  assert.equal(exitCode, 0, stdout)
  assert.doesNotMatch(stdout, /^skipped/m)
  assert.match(await node.read('cluster-os status'), /https:\/\/172\.29\.[\d.]+:30443/)
})

test('a batch script loads demo, and runs its numpy and mpi4py on three nodes, and all read its output', async () => {
  const { prefix, nodes } = await operator.newest('demo')
  assert.deepEqual(
    nodes.map(({ state, image }) => `${state} ${image}`),
    Array(3).fill(`mounted ${nodes[0]?.image}`),
  )
  const id = await batch(operator.node, ALLREDUCE, '--chdir /shared/home/demo --output sum.out')
  await untilState(operator.node, id, 'COMPLETED')
  const [output = '', ...others] = await Promise.all(
    cluster.up.map((node) => asDemo(node, 'cat /shared/home/demo/sum.out')),
  )
  assert.deepEqual(others, [output, output])
  assert.match(output, new RegExp(`^6.0 node1 node2 node3 ${prefix}/\\S+ ${prefix}/\\S+$`))
  assert.notEqual((await operator.node.sh(`touch ${prefix}/new`)).exitCode, 0)
})

test('Jupyter finds its kernel and its lock can be read', async () => {
  const { node } = operator
  const cell = `from jupyter_client.manager import start_new_kernel
manager, client = start_new_kernel(kernel_name="cluster-os-demo", startup_timeout=200)
client.execute_interactive("import os; print(os.environ['CONDA_DEFAULT_ENV'])", timeout=200)
manager.shutdown_kernel(now=True)`
  const script = `#!/bin/bash\n/opt/cluster-os/envs/demo/*/bin/python - 2>/dev/null <<'END'\n${cell}\nEND\n`
  assert.equal(await outputOf(cluster, await batch(node, script)), 'demo')
  const lock = await node.read('cluster-os env show demo --lock')
  assert.match(lock, /^@EXPLICIT$[^]*\/numpy-\S+#[0-9a-f]{64}$/m)
})

test('SLURM and Kubernetes do not promise the same cores or memory', async () => {
  const { node } = operator
  const shown = await node.read(`scontrol show node ${node.name}`)
  const slurm = (name: string): number => Number(new RegExp(`${name}=(\\d+)`).exec(shown)?.[1])
  const offer = '{.status.allocatable.cpu} {.status.allocatable.memory}'
  const offered = await node.read(`kubectl get node ${node.name} -o jsonpath='${offer}'`)
  const [cpus = 0, kib = 0] = offered.split(' ').map((word) => Number.parseInt(word, 10))
  assert.equal(cpus + slurm('CPUEfctv'), slurm('CPUTot'))
  const totalKib = Number(await node.read("awk '/^MemTotal/ { print $2 }' /proc/meminfo"))
  assert.ok(kib > 2 ** 20 && kib + slurm('RealMemory') * 1024 <= totalKib, `${offered} ${shown}`)
})

test('in a browser, a notebook in a job opens the file that one in a pod has saved', async () => {
  const browser = await openBrowser()
  const url = `https://${operator.node.ipv4}:30443`
  try {
    const strangers = [
      ['demo', 'wrong'],
      ['stranger', PASSWORD],
      ['other', '*'],
      ['root', '*'],
    ]
    for (const [user = '', password = ''] of strangers) {
      const refused = await logIn(browser, url, user, password)
      assert.match(await refused.innerText('.login_error'), /Invalid username or password/)
      await refused.close()
    }
    const page = await logIn(browser, url, 'demo', PASSWORD)
    const uid = await operator.node.read('id -u demo')
    await startNotebook(page, 'Kubernetes', 'demo')
    const save = "import numpy, os; numpy.save('squares', numpy.arange(5) ** 2)"
    const saved = await runCell(page, `${save}; print(os.getuid(), os.getcwd(), numpy.__file__)`)
    assert.match(saved, new RegExp(`^${uid} /shared/home/demo /opt/cluster-os/envs/demo/`))
    await assertConfined((line) => runCell(page, line))
    await stopNotebook(page)
    await startNotebook(page, 'SLURM', 'demo')
    const load =
      "import numpy, os; print(numpy.load('squares.npy'), 'job', os.environ['SLURM_JOB_ID'])"
    assert.match(await runCell(page, load), /^\[ 0 +1 +4 +9 16\] job \d+$/)
    await screenshot(page, 'notebook.png')
    assert.equal(await runCell(page, 'print(os.getuid())'), uid)
  } finally {
    await browser.close()
  }
})

/** A notebook reaches neither etcd nor GlusterFS on any node, nor another user's home. */
async function assertConfined(run: (line: string) => Promise<string>): Promise<void> {
  const addresses = JSON.stringify(await Promise.all(cluster.up.map(overlayOf)))
  const reached = `[(a, p) for a in ${addresses} for p in (2379, 24007) if socket.socket().connect_ex((a, p)) == 0]`
  const readable = "os.access('/shared/home/other', os.R_OK), os.path.isdir('/shared/home/other')"
  assert.equal(await run(`import socket; print(${reached}, ${readable})`), '[] False True')
}

test("the hub has the cluster's certificate, and acts for ordinary users only", async () => {
  const { node } = operator
  const authority = '/var/lib/cluster-os-kubernetes/server-ca.crt'
  for (const { ipv4 } of cluster.up) {
    const verify = `-CAfile ${authority} -verify_ip ${ipv4} -verify_return_error`
    await node.read(`openssl s_client -connect ${ipv4}:30443 ${verify} </dev/null 2>&1`)
  }
  const submit = `from cluster_hub import *; asyncio.run(gate(ask="submit", user="root", script="#!/bin/sh"))`
  const asked = await node.sh(`kubectl -n jupyter exec deploy/hub -- python -Bc '${submit}'`)
  assert.match(asked.stderr, /RuntimeError: no such user/)
  const asHub = 'kubectl -n jupyter --as system:serviceaccount:jupyter:hub'
  assert.match(
    (await node.sh(`${asHub} run root --image localhost/base:1`)).stderr,
    /denied request/,
  )
})

test('a fourth node joins as a worker, and a Service answers from every node', async () => {
  const [late] = nodesAt(cluster.started, 4) as [TestNode]
  await cluster.join(late)
  await cluster.untilService('kubernetes', ({ nodes }) => nodes === 4)
  await kubernetes.converge(operator.node)
  await cluster.ready('kubernetes')
  assert.equal((await kubernetes.serversOf(cluster)).length, 3)
  assert.match(await late.read('kubectl get node node4 --no-headers'), / Ready +<none>/)
  await late.read('test ! -e /var/lib/cluster-os-kubernetes/server')
  assert.equal((await late.sh('kubectl auth can-i get secrets -n jupyter')).stdout.trim(), 'no')
  await kubernetes.deployHello(operator.node)
  for (const node of cluster.up) await untilThere(node, CONVERGED_MS, kubernetes.ASK_HELLO)
  for (const port of [6443, 10_250]) {
    const connect = (host: string) => late.sh(`timeout 2 bash -c '</dev/tcp/${host}/${port}'`)
    assert.equal((await connect(await overlayOf(operator.node))).exitCode, 0)
    assert.notEqual((await connect(operator.node.ipv4)).exitCode, 0)
  }
})

test('the first server is killed: the API takes writes, and its pods run elsewhere', async () => {
  const [first, worker] = nodesAt(cluster.started, 1, 4) as [TestNode, TestNode]
  assert.ok((await kubernetes.podNodes(operator.node, 'app=hello')).includes(first.name))
  await cluster.kill(first)
  await kubernetes.untilWritable(operator.node, 'after-the-death')
  await kubernetes.untilMovedFrom(first, operator.node)
  await untilThere(
    worker,
    CONVERGED_MS,
    'kubectl --request-timeout=5s get configmap after-the-death',
  )
})

test('switched off, it frees its ports and keeps its data until that is purged', async () => {
  const { node } = operator
  assert.match((await node.sh('cluster-os kubernetes purge')).stderr, /the role kubernetes is on/)
  const before = await node.read('cluster-os config show')
  const off = 'roles: {kubernetes: {state: off}, jupyterhub: {state: off}, '
  await operator.operated(`config apply ${await operator.write(before.replace('roles: {', off))}`)
  for (const each of cluster.up) {
    assert.doesNotMatch(await each.read('ss -Hlntu'), /:(?:644|2379|2380|644[35]|10250|8472) /)
    assert.doesNotMatch(await each.read('nft list ruleset; ps -eo args'), /30443|httpd|kube/)
  }
  const data = 'ls -d /var/lib/cluster-os-kubernetes/etcd /var/lib/rancher/k3s/server 2>&- || true'
  assert.notEqual(await node.read(data), '')
  await node.read('cluster-os kubernetes purge')
  assert.equal(await node.read(data), '')
})

test.run()
