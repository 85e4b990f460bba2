// A role with `strict_serial` on real nodes: a release that is not ready, or a node that is down,
// keeps a change from the others.
import assert from 'node:assert/strict'
import { type Cluster } from '../cluster.ts'
import { nodesAt, type TestNode } from '../nodes.ts'
import { scenario } from '../scenario.ts'
import { untilThere } from '../wait.ts'

let cluster: Cluster
let bundle: string

const roll = (release: string) =>
  cluster.desired.apply(
    `roles: {rolling: {bundle: ${bundle}, vars: {release: ${release}}}}\n`,
    cluster.first,
  )
const releases = async () =>
  (await Promise.all(cluster.up.map((node) => node.read('cat /etc/rolling')))).join(' ')

async function untilAllHave(release: string): Promise<void> {
  for (const node of cluster.up) {
    await untilThere(node, `grep -qs ${release} /etc/rolling`)
  }
  await cluster.ready('rolling')
}

const test = scenario<{ cluster: Cluster }>('rolling', async (lab) => {
  cluster = lab.cluster
  bundle = await cluster.desired.push('rolling', cluster.first)
  await roll('first')
  await untilAllHave('first')
})

test('a release that does not become ready stays on one node, and a fix goes through', async () => {
  await roll('broken')
  await cluster.untilService('rolling', ({ failed }) =>
    failed.some(({ reason }) => reason === 'not ready: the release is broken'),
  )
  // A round that was under way may bring it to a later node first.
  assert.deepEqual((await releases()).split(' ').toSorted(), ['broken', 'first', 'first'])
  await roll('fixed')
  await untilAllHave('fixed')
})

test('no node is changed while the last one is down, and all are when it returns', async () => {
  const [last] = nodesAt(cluster.started, 3) as [TestNode]
  await cluster.kill(last)
  const stopped = 'cluster-os logs rolling | grep -q "strict_serial stops the round"'
  await untilThere(cluster.first, stopped)
  await roll('later')
  const rounds = 'cluster-os runs | grep -c rolling'
  const before = await cluster.first.read(rounds)
  await untilThere(cluster.first, `test $(${rounds}) -gt ${before} && ${stopped}`)
  assert.equal(await releases(), 'fixed fixed')
  await cluster.restart(last)
  await untilAllHave('later')
})

export { test as rolling }
