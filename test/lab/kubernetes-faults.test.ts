// (Campaign.) Kubernetes and the hub lose nodes, power and their quorum.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { membersOn, untilThere } from './agents.ts'
import { Cluster, CONVERGED_MS, untilSlowly } from './cluster.ts'
import { Environments } from './environments.ts'
import * as kubernetes from './kubernetes.ts'
import { nodesAt, type TestNode } from './nodes.ts'

const test = labSuite('lab/kubernetes-faults', {
  covers: ['tasks/kubernetes', 'tasks/lib', 'agent/src/cluster/controllers', 'tasks/jupyterhub'],
  timeoutMs: 1_700_000,
  campaign: true,
})

let cluster: Cluster
let operator: Environments

test.before(async () => {
  cluster = await Cluster.start(4, 'users,environments,kubernetes,jupyterhub')
  await cluster.join(...nodesAt(cluster.started, 4, 1, 2, 3))
  operator = await Environments.on(cluster.first, cluster)
  await cluster.ready('mesh')
  const file = await operator.write('vars: {kubernetes_replace_after: 90}\nusers: {demo: {}}\n')
  assert.equal((await operator.operate(`config apply ${file}`)).exitCode, 0)
  await operator.addPacked('role.kubernetes', 'role.jupyter', 'role.vscode')
  await kubernetes.converge(operator.node)
})

test.after(() => cluster.started.remove())

const named = (name: string | undefined): TestNode =>
  cluster.up.find((node) => node.name === name) ?? assert.fail(`${name} is not up`)

async function someServer(): Promise<TestNode> {
  return (await kubernetes.serversOf(cluster)).at(-1) ?? assert.fail('no server')
}

test("the hub's node is killed: the hub returns, and a kernel elsewhere has its variables", async () => {
  const server = await someServer()
  const hub = named((await kubernetes.podNodes(server, 'app=hub'))[0])
  await server.read(`kubectl cordon ${hub.name}`)
  assert.equal(await kubernetes.runCell(server, 'kubernetes', 'kept = 42; print(kept)'), '42')
  await server.read(`kubectl uncordon ${hub.name}; sleep 5`)
  await cluster.kill(hub)
  const health = `curl -fskm 10 https://${cluster.first.ipv4}:30443/hub/health`
  await untilThere(cluster.first, CONVERGED_MS, health)
  assert.equal(await kubernetes.runCell(cluster.first, 'kubernetes', 'print(kept)'), '42')
  await cluster.restart(hub)
  await operator.operated('config set roles.jupyterhub.state off')
  assert.equal(await (await someServer()).read('kubectl -n jupyter get services -o name'), '')
})

test('an imported image runs on every node', async () => {
  const { node } = operator
  const ctr = 'ctr -a /run/kube-containerd/containerd.sock -n k8s.io images'
  const [from, to] = ['localhost/base:1', 'example.org/app:2']
  await node.read(
    `${ctr} tag ${from} ${to} && ${ctr} export /root/app.tar ${to} && ${ctr} rm ${to}`,
  )
  assert.match((await operator.operate('image import /etc/hosts')).stderr, /not an OCI or Docker/)
  await operator.operated('image import /root/app.tar')
  const server = await someServer()
  for (const { name } of cluster.up) {
    const where = `--overrides='{"spec":{"nodeName":"${name}"}}'`
    await server.read(`kubectl run on-${name} --image ${to} --restart Never ${where} -- true`)
    const isDone = "--for 'jsonpath={.status.phase}=Succeeded' --timeout 5m"
    await server.read(`kubectl wait pod/on-${name} ${isDone}`)
  }
})

test('certificates that are due are renewed', async () => {
  const state = '/var/lib/cluster-os-kubernetes'
  for (const node of [await someServer(), operator.node]) {
    const before = await node.read(`sha256sum <${state}/kubectl.pem`)
    const age = `sed -i 's/"issued": [0-9.]*/"issued": 1/' ${state}/member.json`
    await node.read(
      `systemctl stop cluster-os-kubernetes; ${age}; systemctl start cluster-os-kubernetes`,
    )
    await untilThere(node, CONVERGED_MS, `test "$(sha256sum <${state}/kubectl.pem)" != '${before}'`)
    await untilThere(node, CONVERGED_MS, 'kubectl get nodes')
  }
  await kubernetes.untilServers(cluster, 3)
})

test('a server that stays away is replaced by the spare, and returns as a worker', async () => {
  const [lost] = (await kubernetes.untilServers(cluster, 3)) as [TestNode]
  await kubernetes.deployHello(lost)
  await cluster.kill(lost)
  await kubernetes.untilServers(cluster, 3)
  await cluster.restart(lost)
  await untilThere(lost, CONVERGED_MS, 'test ! -e /var/lib/cluster-os-kubernetes/server')
  await untilThere(lost, CONVERGED_MS, `kubectl get node ${lost.name} | grep 'Ready  *<none>'`)
  await untilThere(lost, CONVERGED_MS, kubernetes.ASK_HELLO)
})

test('all nodes restart at once, and everything returns', async () => {
  const nodes = cluster.up
  await Promise.all(nodes.map((node) => cluster.kill(node)))
  await cluster.restart(...nodes)
  for (const node of nodes) await untilThere(node, CONVERGED_MS, kubernetes.ASK_HELLO)
  await kubernetes.untilServers(cluster, 3)
})

test('a lost quorum is recovered by one command, and the former servers join afresh', async () => {
  const [survivor, ...lost] = (await kubernetes.serversOf(cluster)) as [TestNode, ...TestNode[]]
  await kubernetes.untilWritable(survivor, 'before-the-loss')
  assert.match(
    (await survivor.sh('cluster-os kubernetes recover')).stderr,
    /a recovery needs --snapshot/,
  )
  for (const node of lost) await cluster.kill(node)
  await untilThere(survivor, CONVERGED_MS, 'cluster-os kubernetes recover')
  await kubernetes.untilWritable(survivor, 'after-the-loss')
  await survivor.read('kubectl get configmap before-the-loss')
  await cluster.restart(...lost)
  for (const node of lost) {
    await untilThere(node, CONVERGED_MS, 'kubectl get configmap after-the-loss')
  }
  await kubernetes.untilServers(cluster, 3)
})

test('a revoked server is removed, with its rights', async () => {
  const [gone] = (await kubernetes.serversOf(cluster)) as [TestNode]
  const { id = '' } = (await membersOn(gone)).find(({ isSelf }) => isSelf) ?? {}
  cluster.lose(gone)
  await cluster.revoke(id)
  const [server] = (await kubernetes.untilServers(cluster, 3)) as [TestNode]
  await untilSlowly('it is gone', async () => {
    const left = await server.read('kubectl get nodes,clusterrolebindings -o yaml')
    return !left.includes(gone.name)
  })
})

test.run()
