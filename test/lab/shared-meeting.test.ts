// Two machines of one seed start apart, and each creates a volume and gets files. When they meet,
// nothing is given up until the operator chooses.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { split } from './agents.ts'
import { Cluster } from './cluster.ts'
import { LAB_LIMIT_MS, nodesAt, type TestNode } from './nodes.ts'
import { untilStatus, volumeIdOn } from './shared.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/shared-meeting', { campaign: true, timeoutMs: LAB_LIMIT_MS })

let cluster: Cluster

test.before(async () => {
  cluster = await Cluster.start(2, 'shared')
})

test.after(() => cluster.started.remove())

test('two volumes with files are both kept, until one is abandoned', async () => {
  const [one, two] = nodesAt(cluster.started, 1, 2) as [TestNode, TestNode]
  await split([one], [two])
  await cluster.join(one, two)
  for (const node of [one, two]) {
    await untilThere(node, `touch /shared/public/${node.name}`)
  }
  for (const node of [one, two]) await node.read('nft delete table inet cut')
  await untilStatus(cluster, /^several volumes have files/)
  for (const node of [one, two]) assert.equal(await node.read('ls /shared/public'), node.name)
  const abandon = `roles: {shared: {vars: {shared_abandon: [${await volumeIdOn(one)}]}}}\n`
  await cluster.desired.apply(abandon, one)
  await untilStatus(cluster, /^2 copies on node2, node1: the files survive/)
  assert.equal(await one.read('ls /shared/public'), 'node2')
  assert.equal(await one.read('ls /srv/cluster-os-shared/brick-1/public'), 'node1')
})

test.run()
