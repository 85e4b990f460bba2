// (Campaign.) One cluster with Kubernetes and the hub runs charts, gains a node, loses nodes, power
// and its quorum, and switches Kubernetes off. It needs both cores of a small machine for itself.
import assert from 'node:assert/strict'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildHere, copyPacked, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import { membersOn, overlayOf } from './agents.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import * as kubernetes from './kubernetes.ts'
import { nodesAt, type TestNode } from './nodes.ts'
import { type AppsLab, apps, DATABASE } from './scenarios/apps.ts'
import { untilSafe } from './shared.ts'
import { until, untilThere } from './wait.ts'

const suite = labSuite('lab/kubernetes', { timeoutMs: 2_400_000, campaign: true })

const lab = {} as AppsLab
let cluster: Cluster
let operator: Environments

suite.before(async () => {
  const packed = await packedFor(['apps', 'jupyterhub', 'kubernetes'])
  const files = packed.filter((file) => !file.includes('vscode'))
  const recipe = 'channels: [conda-forge]\ndependencies: [redis-server]\n'
  files.push(await buildHere(mkdtempSync(join(tmpdir(), 'apps-')), 'db', recipe, DATABASE))
  cluster = await Cluster.start(4, 'users,shared,environments,kubernetes,jupyterhub,apps')
  for (const node of cluster.started.nodes) {
    await node.read('systemctl -q mask cluster-os-environments-build.service')
  }
  const founders = nodesAt(cluster.started, 1, 2, 3)
  for (const node of founders) await copyPacked(node, files)
  await cluster.join(...founders)
  operator = await Environments.on(cluster.first, cluster)
  await cluster.ready('mesh')
  const address = cluster.first.ipv4.replace(/\d+$/, '240')
  const file = await operator.write(`vars: {lan_address: ${address}, lan_name: room.local}
roles: {apps: {vars: {apps_group: class}}, jupyterhub: {vars: {jupyterhub_vscode: false}}}
users: {demo: {groups: [class]}, other: {groups: [class]}}\n`)
  assert.equal((await operator.operate(`config apply --force ${file}`)).exitCode, 0)
  await untilThere(cluster.first, 'test -s /shared/kubernetes/access/other || ! sleep 3')
  await kubernetes.converge(cluster.first)
  Object.assign(lab, { cluster, operator, address })
})
suite.after(() => cluster.started.remove())

apps.addTo(suite, lab)

let grown: Promise<void> | undefined

/** node4 joins, as the spare for a lost server. */
async function grow(): Promise<void> {
  await operator.configure(['roles', 'apps', 'state'], 'off')
  await operator.configure(['vars', 'kubernetes_replace_after'], '90')
  await cluster.join(...nodesAt(cluster.started, 4))
  await cluster.untilService('kubernetes', ({ nodes }) => nodes === 4)
  await kubernetes.converge(cluster.first)
  await kubernetes.deployHello(await someServer())
}

/** A scenario of one test on the four nodes. It can run alone, and leaves the cluster healthy. */
function test(title: string, body: () => Promise<void>): void {
  suite(title, async () => {
    await (grown ??= grow())
    await body()
    await kubernetes.converge(cluster.first)
  })
}

const named = (name: string | undefined): TestNode =>
  cluster.up.find((node) => node.name === name) ?? assert.fail(`${name} is not up`)

async function someServer(): Promise<TestNode> {
  return (await kubernetes.serversOf(cluster)).at(-1) ?? assert.fail('no server')
}

async function someWorker(): Promise<TestNode> {
  const servers = await kubernetes.untilServers(cluster, 3)
  return cluster.up.find((node) => !servers.includes(node)) ?? assert.fail('no worker')
}

test('a fourth node joins as a worker, and a Service answers from every node', async () => {
  const [late] = nodesAt(cluster.started, 4) as [TestNode]
  await cluster.ready('kubernetes')
  assert.equal((await kubernetes.serversOf(cluster)).length, 3)
  assert.match(await late.read('kubectl get node node4 --no-headers'), / Ready +<none>/)
  await late.read('test ! -e /var/lib/cluster-os-kubernetes/server')
  assert.equal((await late.sh('kubectl auth can-i get secrets -n jupyter')).stdout.trim(), 'no')
  for (const node of cluster.up) await untilThere(node, kubernetes.ASK_HELLO)
  for (const port of [6443, 10_250]) {
    const connect = (host: string) => late.sh(`timeout 2 bash -c '</dev/tcp/${host}/${port}'`)
    assert.equal((await connect(await overlayOf(operator.node))).exitCode, 0)
    assert.notEqual((await connect(operator.node.ipv4)).exitCode, 0)
  }
})

test('notebooks start again after an outage of the API', async () => {
  const servers = await kubernetes.serversOf(cluster)
  const hub = named((await kubernetes.podNodes(await someServer(), 'app=hub'))[0])
  const cell = () => kubernetes.runCell(hub, 'kubernetes', 'print(6 * 7)', false)
  assert.equal(await cell(), '42')
  const onServers = (script: string) => Promise.all(servers.map((node) => node.read(script)))
  await onServers(`nft 'table ip outage { chain input {
    type filter hook input priority -2; tcp dport 6443 reject with tcp reset; }; }'`)
  try {
    const hasGivenUp = "grep -qs 'never recovered' /var/log/pods/jupyter_hub-*/hub/*.log"
    await untilThere(hub, hasGivenUp)
  } finally {
    await onServers('nft delete table ip outage')
  }
  await kubernetes.untilWritable(await someServer(), 'after-the-outage')
  await kubernetes.converge(hub)
  assert.equal(await cell(), '42')
})

test("the hub's node is killed: the hub returns, and a kernel elsewhere has its variables", async () => {
  const server = await someServer()
  const hub = named((await kubernetes.podNodes(server, 'app=hub'))[0])
  await server.read(`kubectl cordon ${hub.name}`)
  assert.equal(await kubernetes.runCell(server, 'kubernetes', 'kept = 42; print(kept)'), '42')
  await server.read(`kubectl uncordon ${hub.name}; sleep 5`)
  await cluster.kill(hub)
  const health = `curl -fskm 10 https://${cluster.first.ipv4}:30443/hub/health`
  await untilThere(cluster.first, health)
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
  for (const node of [await someServer(), await someWorker()]) {
    const before = await node.read(`sha256sum <${state}/kubectl.pem`)
    const age = `sed -i 's/"issued": [0-9.]*/"issued": 1/' ${state}/member.json`
    await node.read(
      `systemctl stop cluster-os-kubernetes; ${age}; systemctl start cluster-os-kubernetes`,
    )
    await untilThere(node, `test "$(sha256sum <${state}/kubectl.pem)" != '${before}'`)
    await untilThere(node, 'kubectl get nodes')
  }
  await kubernetes.untilServers(cluster, 3)
})

test('a server dies: its pods move, the spare replaces it, and it returns as a worker', async () => {
  const worker = await someWorker()
  const servers = await kubernetes.serversOf(cluster)
  const busy = await kubernetes.podNodes(await someServer(), 'app=hello')
  const lost = servers.find(({ name }) => busy.includes(name)) ?? assert.fail('no server has a pod')
  const survivor = servers.find((node) => node !== lost) as TestNode
  await cluster.kill(lost)
  await kubernetes.untilWritable(survivor, 'after-the-death')
  await kubernetes.untilMovedFrom(lost, survivor)
  await untilThere(worker, 'kubectl --request-timeout=5s get configmap after-the-death')
  await kubernetes.untilServers(cluster, 3)
  await cluster.restart(lost)
  await untilThere(lost, 'test ! -e /var/lib/cluster-os-kubernetes/server')
  await untilThere(lost, `kubectl get node ${lost.name} | grep 'Ready  *<none>'`)
  await untilThere(lost, kubernetes.ASK_HELLO)
})

test('all nodes restart at once, and everything returns', async () => {
  const nodes = cluster.up
  await Promise.all(nodes.map((node) => cluster.kill(node)))
  await cluster.restart(...nodes)
  for (const node of nodes) await untilThere(node, kubernetes.ASK_HELLO)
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
  await untilThere(survivor, 'cluster-os kubernetes recover')
  await kubernetes.untilWritable(survivor, 'after-the-loss')
  await survivor.read('kubectl get configmap before-the-loss')
  await cluster.restart(...lost)
  for (const node of lost) {
    await untilThere(node, 'kubectl get configmap after-the-loss')
  }
  await kubernetes.untilServers(cluster, 3)
})

test('a revoked server is removed, with its rights', async () => {
  // /shared gives up a revoked server's copy only if the others have all files.
  await untilSafe(cluster, ...nodesAt(cluster.started, 1, 2, 3))
  const [gone] = (await kubernetes.serversOf(cluster)) as [TestNode]
  const { id = '' } = (await membersOn(gone)).find(({ isSelf }) => isSelf) ?? {}
  cluster.lose(gone)
  await cluster.revoke(id)
  const [server] = (await kubernetes.untilServers(cluster, 3)) as [TestNode]
  await until('it is gone', async () => {
    const left = await server.read('kubectl get nodes,clusterrolebindings -o yaml')
    return !left.includes(gone.name)
  })
})

// It deletes a server's data, so it comes last.
test('switched off, it frees its ports and keeps its data until that is purged', async () => {
  const node = await someServer()
  // The operator's node may have been revoked.
  operator = await Environments.on(node, cluster)
  assert.match((await node.sh('cluster-os kubernetes purge')).stderr, /the role kubernetes is on/)
  for (const role of ['jupyterhub', 'kubernetes'])
    await operator.configure(['roles', role, 'state'], 'off')
  for (const each of cluster.up) {
    assert.doesNotMatch(await each.read('ss -Hlntu'), /:(?:644|2379|2380|644[35]|10250|8472) /)
    // The node exporter's flags name kubelet's folder.
    const left = await each.read('nft list ruleset; ps -eo args | grep -v node-exporter')
    assert.doesNotMatch(left, /30443|httpd|kube(?!-vxlan")/)
  }
  const data = 'ls -d /var/lib/cluster-os-kubernetes/etcd /var/lib/rancher/k3s/server 2>&- || true'
  assert.notEqual(await node.read(data), '')
  await node.read('cluster-os kubernetes purge')
  assert.equal(await node.read(data), '')
})

suite.run()
