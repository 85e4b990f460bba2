// One node with Kubernetes gets the memory budget, as in an upgrade, while a pod fills it.
import assert from 'node:assert/strict'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { converge } from './kubernetes.ts'
import { LAB_LIMIT_MS } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/kubernetes-size', { campaign: true, timeoutMs: LAB_LIMIT_MS })

let cluster: Cluster
let operator: Environments

/** NaN while the API server restarts. */
async function allocatableMb(): Promise<number> {
  const { stdout } = await cluster.first.sh(
    "kubectl get nodes -o jsonpath='{..allocatable.memory}'",
  )
  return Math.floor(Number.parseInt(stdout, 10) / 1024)
}

test.before(async () => {
  cluster = await Cluster.start(1, 'environments,kubernetes')
  for (const node of cluster.started.nodes) await copyPacked(node, await packedFor(['kubernetes']))
  await cluster.join(...cluster.started.nodes)
  await cluster.ready('mesh')
  operator = await Environments.on(cluster.first, cluster)
  await converge(cluster.first)
})
test.after(() => cluster.started.remove())

test('a node keeps its size while a pod needs it, and shrinks when the pod has ended', async () => {
  const node = cluster.first
  const small = await allocatableMb()
  await operator.operated('config set vars.memory_budget false')
  await until('the node has grown', async () => (await allocatableMb()) > small)
  await converge(node)
  const large = await allocatableMb()
  const container = {
    name: 'big',
    image: 'localhost/base:1',
    command: ['sleep', '9999'],
    resources: { requests: { memory: `${small + 1}Mi` } },
  }
  const spec = { containers: [container], terminationGracePeriodSeconds: 1 }
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'big' }, spec }
  await untilThere(node, `echo '${JSON.stringify(pod)}' | kubectl apply -f -`)
  await untilThere(node, 'kubectl wait --for=condition=Ready pod/big')
  await operator.operated('config unset vars.memory_budget')
  await untilThere(node, "cluster-os status | grep 'takes its new size once its pods fit'")
  assert.equal(await node.read('kubectl get pod big -o jsonpath={.status.phase}'), 'Running')
  assert.equal(await allocatableMb(), large)
  await node.read('kubectl delete pod big')
  await until('the node has shrunk', async () => (await allocatableMb()) === small)
})

test.run()
