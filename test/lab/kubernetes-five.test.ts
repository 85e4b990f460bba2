// (Campaign.) Seven nodes have five servers, and go back to a snapshot. It needs both cores.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { converge, untilServers, untilWritable } from './kubernetes.ts'
import type { TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/kubernetes-five', { timeoutMs: 1_700_000, campaign: true })

let cluster: Cluster

test.before(async () => {
  cluster = await Cluster.start(7, 'environments,kubernetes')
  const { nodes } = cluster.started
  for (const node of nodes)
    await node.read('systemctl -q mask cluster-os-environments-build.service')
  await cluster.join(...nodes)
  await cluster.ready('mesh')
  await (await Environments.on(cluster.first, cluster)).addPacked('role.kubernetes')
  await converge(cluster.first)
})
test.after(() => cluster.started.remove())

test('of five servers two may die, and one of them goes back to a snapshot file', async () => {
  const [survivor, ...others] = (await untilServers(cluster, 5)) as [TestNode, ...TestNode[]]
  await untilWritable(survivor, 'before')
  await survivor.read('cp "$(cluster-os kubernetes snapshot | tail -n 1)" /root/snapshot')
  for (const node of others.slice(0, 2)) await cluster.kill(node)
  await untilWritable(survivor, 'after')
  await survivor.read('cluster-os kubernetes recover --snapshot /root/snapshot')
  await untilWritable(survivor, 'recovered')
  for (const node of cluster.up) {
    await untilThere(
      node,
      'kubectl --request-timeout=10s get configmap before recovered || ! sleep 3',
    )
    assert.match((await node.sh('kubectl get configmap after')).stderr, /NotFound/)
  }
})

test.run()
