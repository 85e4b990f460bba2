// (Campaign.) A cluster with all services gains a node, loses a server and switches Kubernetes off.
// It needs both cores of a small machine for itself.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { overlayOf, untilThere } from './agents.ts'
import { Cluster, CONVERGED_MS } from './cluster.ts'
import { Environments, KNOWN_ENVIRONMENTS } from './environments.ts'
import * as kubernetes from './kubernetes.ts'
import { nodesAt, type TestNode } from './nodes.ts'

const test = labSuite('lab/kubernetes', {
  covers: ['tasks/kubernetes', 'tasks/lib', 'agent/src/cluster/controllers'],
  timeoutMs: 1_700_000,
  campaign: true,
})

let cluster: Cluster
let operator: Environments

test.before(async () => {
  cluster = await Cluster.start(4, 'all')
  await cluster.join(...nodesAt(cluster.started, 3, 1, 2))
  operator = await Environments.on(cluster.first, cluster)
  await cluster.ready('mesh')
  await operator.addPacked(...KNOWN_ENVIRONMENTS)
  await kubernetes.converge(operator.node)
})

test.after(() => cluster.started.remove())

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
    // The node exporter's flags name kubelet's folder.
    const left = await each.read('nft list ruleset; ps -eo args | grep -v node-exporter')
    assert.doesNotMatch(left, /30443|httpd|kube/)
  }
  const data = 'ls -d /var/lib/cluster-os-kubernetes/etcd /var/lib/rancher/k3s/server 2>&- || true'
  assert.notEqual(await node.read(data), '')
  await node.read('cluster-os kubernetes purge')
  assert.equal(await node.read(data), '')
})

test.run()
