// The mesh follows the agent's list of members, and plays only for settings, drift and failures.
// Four nodes and a site role with an address. The tests count; none takes a time.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { assertNothingPending, type Cost, costOf, countsOn, untilCalm } from './costs.ts'
import { selfOf, untilCounterAnswers, untilGone, untilKnown, untilPresent } from './meshed.ts'
import { LAB_LIMIT_MS, type TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/mesh-members', { timeoutMs: LAB_LIMIT_MS })

const PROGRAM = '/usr/lib/cluster-os/mesh-members'
const BY_HAND = 'cluster-os run -i cluster /usr/share/cluster-os/playbooks/mesh.yml'
/** Without a pause, an idle node has applied a new list by then. */
const UNPAUSED_MS = 3000

let cluster: Cluster
let old: [TestNode, TestNode, TestNode]
let newcomer: TestNode
let bundle: string

const document = (mesh = ''): string =>
  `vars: {user_ports: members}\nroles: {counter: {bundle: ${bundle}}, mesh: {${mesh}}}\n`

test.before(async () => {
  cluster = await Cluster.start(4, 'none')
  ;[newcomer, ...old] = cluster.started.nodes.toReversed() as [TestNode, ...typeof old]
  await cluster.join(...old)
  await cluster.ready('mesh')
  bundle = await cluster.desired.push('counter', cluster.first)
  await cluster.desired.apply(document(), cluster.first)
  await cluster.ready('counter')
  for (const node of old) await untilKnown(old, node)
})
test.after(() => cluster.started.remove())

/** Unlike `Cost.roles`, it counts drift: the program's own changes must not look like it. */
function assertNoPlay({ counts }: Cost, nodes: readonly TestNode[]): void {
  const plays = Object.keys(counts).filter(
    (key) =>
      nodes.some(({ name }) => key.startsWith(`${name} plays mesh:`)) &&
      !key.endsWith('periodic check'),
  )
  assert.deepEqual(plays, [], JSON.stringify(counts, null, 1))
}

test('a join starts no play of the mesh on the others', async () => {
  const cost = await costOf(cluster, async () => {
    await cluster.joinAsWorkers(newcomer)
    await untilKnown(old, newcomer)
  })
  assertNoPlay(cost, old)
  for (const { name } of old) assert.ok(cost.counts[`${name} units mesh: members`])
  assert.match(await cluster.first.read('journalctl -t mesh-members'), /updated files=.* peers=3/)
})

test('nor does a member that stops and returns with another address', async () => {
  const cost = await costOf(cluster, async () => {
    await newcomer.read('systemctl stop cluster-os')
    cluster.lose(newcomer)
    await untilPresent(cluster)
    await newcomer.read(`echo 'advertise: [192.0.2.4:4665]' >/etc/cluster-os/agent.yml
      systemctl start cluster-os`)
    cluster.up.push(newcomer)
    for (const node of old)
      await untilThere(node, 'grep 192.0.2.4 /etc/cluster-os/wireguard/cos0.conf')
    await untilKnown(old, newcomer)
  })
  assertNoPlay(cost, old)
})

test("a new leader starts none on any member, and gets the service's address", async () => {
  const from = await cluster.leaderOf('counter')
  const to = old.find((node) => node !== from) as TestNode
  const cost = await costOf(cluster, async () => {
    await from.read(`cluster-os role counter move ${to.name}`)
    await cluster.ready('counter', ({ leader }) => leader === to.name)
    await untilCounterAnswers(cluster.up)
  })
  assertNoPlay(cost, cluster.up)
})

test('a run by hand and a dry run find nothing to change, and nothing unknown', async () => {
  for (const flags of ['--check', ''])
    assert.match(await cluster.first.read(`${BY_HAND} ${flags}`), /changed=0(?!.*unknown=[1-9])/)
  await assertNothingPending(cluster.first)
  assert.doesNotMatch(await cluster.first.read('cluster-os plan --role mesh'), /[1-9]\d* unknown/)
})

test('a preview has the names of the new configuration', async () => {
  const ask = JSON.stringify(`roles: {counter: {bundle: ${bundle}, state: off}}`)
  const said = await cluster.first.read(`echo ${ask} | cluster-os act --preview`)
  assert.match(said, /^mesh\t.*would change.*-10\.[\d.]+ counter\.service\.internal/m)
})

test('the names and the sets come back after drift, and after a restart of the firewall', async () => {
  await newcomer.read('echo 127.0.0.1 localhost >/etc/hosts; rm /etc/cluster-os/wireguard/*.nft')
  await newcomer.read('systemctl restart cluster-os-firewall')
  await untilKnown([newcomer], cluster.first)
  await newcomer.read('systemctl restart cluster-os-firewall')
  assert.ok((await newcomer.read('nft list table inet cluster_os')).includes(cluster.first.ipv4))
})

test.campaign('a peer that somebody removes comes back', async () => {
  await untilCalm(cluster.first)
  await newcomer.read('wg set cos0 peer $(wg show cos0 peers | head -1) remove')
  await untilThere(newcomer, 'test $(wg show cos0 peers | wc -l) = 3')
})

test('where the program fails, the play takes over', async () => {
  const [node] = old
  await untilCalm(node)
  const plays = async () => (await countsOn([node]))[`${node.name} units mesh: play`] ?? 0
  const before = await plays()
  await node.read('systemctl stop cos0')
  await newcomer.read('rm /etc/cluster-os/agent.yml; cluster-os reload')
  await untilThere(node, "journalctl -u cluster-os | grep 'cannot apply the members'")
  await until('it has played', async () => (await plays()) > before)
  await untilKnown([node], newcomer)
})

test('during a pause only a revocation is applied, and without a play', async () => {
  const { id, key } = await selfOf(newcomer)
  await untilCalm(cluster.first)
  await cluster.desired.apply(document('paused: 2099-01-01T00:00:00Z'), cluster.first)
  for (const node of old) await untilThere(node, 'cluster-os roles | grep 2099-01-01')
  const plays = async () =>
    Object.entries(await countsOn(old)).filter(([name]) => name.includes(' plays mesh:'))
  const before = await plays()
  await newcomer.read("echo 'advertise: [192.0.2.5:4665]' >/etc/cluster-os/agent.yml")
  await newcomer.read('cluster-os reload')
  for (const node of old) await untilThere(node, 'grep 192.0.2.5 /run/cluster-os/mesh.members')
  await sleep(UNPAUSED_MS)
  for (const node of old) assert.match(await node.read(`${PROGRAM} --check`), /\+.*192\.0\.2\.5/)
  await cluster.revoke(id)
  await untilGone(old, newcomer, key)
  assert.deepEqual(await plays(), before)
})

test('the private key is in no log', async () => {
  const search = 'journalctl -o verbose | grep -cFf /etc/cluster-os/wireguard/cos0.key; true'
  for (const node of old) assert.equal(await node.read(search), '0')
})

test.run()
