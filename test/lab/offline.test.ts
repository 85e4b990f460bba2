// (Campaign.) All default services on nodes with no route out. Only node1 has the stick's packed
// files, where the installer leaves them; test/lab/vm/year.test.ts runs the installer itself.
import assert from 'node:assert/strict'
import { copyPacked, PACKED } from '../../lab/packed.ts'
import { packParts } from '../../tooling/pack.ts'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { converge } from './kubernetes.ts'
import type { TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/offline', { timeoutMs: 1_700_000, campaign: true })

let cluster: Cluster
let operator: Environments
let nodes: [TestNode, TestNode]

test.before(async () => {
  const parts = await packParts('upstream')
  const packed = parts.flatMap(({ files }) => files)
  cluster = await Cluster.start(2, 'all')
  nodes = cluster.started.nodes as [TestNode, TestNode]
  for (const node of nodes)
    await node.read('ip route flush default; ip -6 route flush default; : >/etc/resolv.conf')
  await copyPacked(nodes[0], packed)
  await cluster.join(...nodes)
  operator = await Environments.on(nodes[0], cluster)
  await cluster.ready('mesh')
  assert.equal((await operator.operate('user add demo')).exitCode, 0)
  await converge(nodes[0])
})
test.after(() => cluster.started.remove())

test('every row of selftest passes, and no node has built anything', async () => {
  const { exitCode, stdout } = await nodes[1].sh('cluster-os selftest --wait')
  assert.equal(exitCode, 0, stdout)
  assert.doesNotMatch(stdout, /^skipped/m)
  assert.match(stdout, /^ok +environments +science is installed on 2 nodes/m)
  assert.match(await nodes[1].read("runuser -l demo -c 'conda --version'"), /^conda \d/)
  assert.equal(await nodes[0].read(`ls ${PACKED}`), 'role.apps.env\nrole.nbgrader.env')
  for (const node of nodes)
    await node.read('! ls /var/cache/cluster-os-environments/downloads/packages')
})

test("users see the stick's environment, and the operator can remove it", async () => {
  assert.match(
    await nodes[1].read("runuser -l demo -c 'cluster-os env list'"),
    /^science .* in use +2\/2$/m,
  )
  await operator.operated('env remove science')
  for (const node of nodes) await untilThere(node, '! ls -d /opt/cluster-os/envs/science/*')
  await untilThere(nodes[0], "cluster-os env list | grep -q '^no environments'")
})

test.run()
