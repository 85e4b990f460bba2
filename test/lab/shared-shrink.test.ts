// A volume of three loses a server for good, while the first lacks a file.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { membersOn } from './agents.ts'
import { Cluster } from './cluster.ts'
import { LAB_LIMIT_MS, nodesAt, type TestNode } from './nodes.ts'
import { brickOf, untilSafe, untilStatus } from './shared.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/shared-shrink', { campaign: true, timeoutMs: LAB_LIMIT_MS })

let cluster: Cluster

test.before(async () => {
  cluster = await Cluster.start(3, 'users,shared')
})

test.after(() => cluster.started.remove())

test('the last two servers count as whole only once they have healed', async () => {
  const [one, two, three] = nodesAt(cluster.started, 1, 2, 3) as [TestNode, TestNode, TestNode]
  await cluster.join(one, two, three)
  await untilSafe(cluster, one, two, three)
  const id = (await membersOn(three)).find(({ isSelf }) => isSelf)?.id ?? ''
  await cluster.kill(one)
  await untilThere(two, 'echo thesis >/shared/missed')
  await cluster.kill(three)
  await cluster.restart(one)
  await cluster.revoke(id)
  await untilStatus(cluster, /^2 copies on /)
  await untilThere(two, 'grep -x user.unhealed=no /var/lib/glusterd/vols/shared/info')
  assert.equal(await one.read(`cat ${await brickOf(one)}/missed`), 'thesis')
})

test.run()
