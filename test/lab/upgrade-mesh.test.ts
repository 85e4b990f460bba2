// Nodes of 1ce03684 play the mesh for each change, and those of this checkout follow a list. They
// work together, and a node can go either way. No service is on but a site role with an address.
import assert from 'node:assert/strict'
import { ensurePackage } from '../../lab/agents.ts'
import { joinNodes } from '../../lab/create.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { assertNothingPending } from './costs.ts'
import { selfOf, untilCounterAnswers, untilGone, untilKnown, untilPresent } from './meshed.ts'
import { LAB_LIMIT_MS, type TestNode } from './nodes.ts'
import { releasedCheckout } from './released.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/upgrade-mesh', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

const FILES = 'cat /etc/cluster-os/wireguard/cos0.conf /etc/hosts'
const HAS_LIST = 'grep -q include /etc/cluster-os/firewall.nft'

let cluster: Cluster
let three: [TestNode, TestNode, TestNode]
let newcomer: TestNode
let oldDeb: string

async function install(node: TestNode, deb: string): Promise<void> {
  await $`docker cp ${deb} ${node.container}:/root/next.deb`
  await node.read('dpkg -i /root/next.deb')
  await untilThere(node, `${deb === oldDeb ? '!' : ''} ${HAS_LIST}`)
  await untilThere(node, 'test $(systemctl is-active cluster-os-mesh) = inactive')
}

test.before(async () => {
  oldDeb = (await releasedCheckout('1ce03684')).deb
  cluster = await Cluster.start(4, 'none')
  ;[newcomer, ...three] = cluster.started.nodes.toReversed() as [TestNode, ...typeof three]
  await joinNodes(three, oldDeb, cluster.desired.operator.seed('old'))
  cluster.up.push(...three)
  await cluster.ready('mesh')
  const roles = `roles: {counter: {bundle: ${await cluster.desired.push('counter', three[0])}}}`
  await cluster.desired.apply(`vars: {user_ports: members}\n${roles}\n`, three[0])
  await cluster.ready('counter')
  for (const node of three) await untilKnown(three, node)
})
test.after(() => cluster.started.remove())

test('an upgraded node keeps its interface, peers, names and sets', async () => {
  const [, node] = three
  await cluster.coordinate('counter', three[0])
  await cluster.ready('counter', ({ leader }) => leader === three[0].name)
  await untilCounterAnswers(three)
  const state = `${FILES} /sys/class/net/cos0/ifindex; nft list set inet cluster_os members_ip`
  const before = await node.read(state)
  await install(node, await ensurePackage())
  await untilThere(node, 'test -e /run/cos0.members')
  assert.equal(await node.read(state), before)
})

test('both releases follow a join, a failover and a revocation', async () => {
  await cluster.joinAsWorkers(newcomer)
  await untilKnown(three, newcomer)
  const [leader, ...rest] = three
  await cluster.kill(leader)
  await untilPresent(cluster)
  await untilCounterAnswers([...rest, newcomer])
  await cluster.restart(leader)
  await untilPresent(cluster)
  const { id, key } = await selfOf(newcomer)
  await cluster.revoke(id)
  cluster.lose(newcomer)
  await untilGone(three, newcomer, key)
})

test('after a downgrade, the earlier playbook has the files again', async () => {
  await install(three[1], oldDeb)
  for (const node of three) await untilKnown(three, node)
  await untilCounterAnswers(three)
  await assertNothingPending(cluster.first)
})

test.run()
