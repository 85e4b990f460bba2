// The manual's example of `controller` and `servers`, examples/etcd, on four nodes.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { type Cluster } from '../cluster.ts'
import { Environments } from '../environments.ts'
import { nodesAt, type TestNode } from '../nodes.ts'
import { scenario } from '../scenario.ts'
import { untilThere } from '../wait.ts'

let cluster: Cluster
/** On the last node, which is the spare at first. */
let operator: Environments

const etcdctl = (node: TestNode, words: string): Promise<string> =>
  node.read(`etcdctl --command-timeout 60s --endpoints ${node.name}:12379 ${words}`)

/** Waits until three nodes that are up serve, and checks that etcd has no other members. */
async function threeServers(): Promise<[TestNode, ...TestNode[]]> {
  let names: string[] = []
  await cluster.ready('quorum', ({ notes }) => {
    names = notes?.[0]?.reason.match(/node\d/g) ?? []
    // A node that has just returned may not know the new servers yet.
    const isAgreed = new Set(notes?.map(({ reason }) => reason)).size === 1
    return isAgreed && cluster.up.filter(({ name }) => names.includes(name)).length === 3
  })
  const [actor, ...others] = names.flatMap((name) => cluster.up.filter((n) => n.name === name))
  assert.ok(actor)
  assert.equal((await etcdctl(actor, 'member list')).split('\n').length, 3)
  return [actor, ...others]
}

const test = scenario<{ cluster: Cluster }>('quorum', async (lab) => {
  cluster = lab.cluster
  const [spare] = nodesAt(cluster.started, 4) as [TestNode]
  await cluster.join(spare)
  await cluster.ready('mesh')
  // A newcomer refuses to change the configuration until it has fetched its bundles.
  const active = await cluster.first.read('cluster-os config show | cksum')
  await untilThere(spare, `test "$(cluster-os config show | cksum)" = '${active}'`)
  operator = await Environments.on(spare, cluster)
  await $`docker cp ${join(ROOT, 'examples/etcd')} ${operator.node.container}:/root/etcd`
})

test('deploy gives three servers and a spare, and a value written on one is on all', async () => {
  const { exitCode, stderr } = await operator.operate('deploy /root/etcd')
  assert.equal(exitCode, 0, stderr)
  const servers = await threeServers()
  await etcdctl(servers[0], 'put greeting hello')
  for (const node of servers) assert.equal(await etcdctl(node, 'get greeting'), 'greeting\nhello')
  assert.equal((await cluster.running('quorum')).length, 3)
})

test('a new setting restarts each server only after the one before works again', async () => {
  const servers = await threeServers()
  await operator.operated('config set roles.quorum.vars.quorum_quota_mb 1')
  const spans: number[][] = []
  for (const node of servers) {
    await untilThere(node, 'pgrep -ax etcd | grep -q "bytes 1048576$"')
    await etcdctl(node, 'get greeting')
    const last = async (text: string): Promise<number> =>
      Number.parseFloat(
        await node.read(`journalctl -u quorum -o short-unix | grep '${text}' | tail -n 1`),
      )
    spans.push([await last('Stopping'), await last('ready to serve client requests')])
  }
  const times = spans.toSorted(([a = 0], [b = 0]) => a - b).flat()
  assert.ok(
    times.every((time, at) => time > (times[at - 1] ?? 0)),
    String(times),
  )
})

test('the acting server dies: the spare replaces it, and it returns as a spare', async () => {
  await operator.operated('config set roles.quorum.vars.quorum_replace_after 20s')
  const [actor] = await threeServers()
  await cluster.kill(actor)
  const servers = await threeServers()
  for (const node of servers) assert.equal(await etcdctl(node, 'get greeting'), 'greeting\nhello')
  await cluster.restart(actor)
  await untilThere(actor, 'ls -d /var/lib/quorum.former-*/data')
  assert.deepEqual(await threeServers(), servers)
})

test('switched off, the controllers stop; switched on, the same servers have the data', async () => {
  const servers = await threeServers()
  await operator.operated('config set roles.quorum.state off')
  assert.deepEqual(await cluster.running('quorum cluster-os-controller-quorum'), [])
  await operator.operated('config set roles.quorum.state on')
  assert.deepEqual(await threeServers(), servers)
  assert.equal(await etcdctl(servers[0], 'get greeting'), 'greeting\nhello')
})

export { test as quorum }
