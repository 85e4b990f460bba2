// A copy of /shared goes only to a disk that has room for it, and its heal harms nothing.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { addDisk } from './disks.ts'
import { LAB_LIMIT_MS, nodesAt, type TestNode } from './nodes.ts'
import { asUser, brickOf, untilSafe, untilStatus } from './shared.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/shared-sizes', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

type Four = [TestNode, TestNode, TestNode, TestNode]
let cluster: Cluster
let [one, two, three, four] = [] as unknown as Four

const sums = async (node: TestNode): Promise<string> =>
  node.read(`cd ${await brickOf(node)}/public; sha256sum large later`)

test.before(async () => {
  cluster = await Cluster.start(4, 'shared')
  ;[one, two, three, four] = nodesAt(cluster.started, 1, 2, 3, 4) as Four
  for (const node of cluster.started.nodes)
    await addDisk(node, 'data', 256, ['/srv/cluster-os-shared'])
  await four.read('fallocate -l 170M /srv/data/filler')
  // The last brick's id is the one that a replacement gets again.
  await cluster.join(one, two)
  await untilStatus(cluster, /^2 copies/)
  await cluster.join(three)
  await untilSafe(cluster, one, two, three)
  await one.read('head -c 50M /dev/urandom > /shared/public/large')
  await cluster.joinAsWorkers(four)
  await cluster.desired.apply('roles: {shared: {vars: {shared_replace_after: 10s}}}\n', one)
  await untilSafe(cluster, one, two, three)
})

test.after(() => cluster.started.remove())

test('a file that a full disk has left without its gfid link is healed', async () => {
  const file = 'public/unlinked'
  const brick = await brickOf(three)
  await four.read(`touch /shared/${file}`)
  await three.read(`find ${brick}/.glusterfs -samefile ${brick}/${file} -delete`)
  await four.read(`echo kept | dd of=/shared/${file} conv=fsync,notrunc`)
  await untilStatus(cluster, /still copying/)
  await untilSafe(cluster, one, two, three)
  assert.equal(await three.read(`cat ${brick}/${file}`), 'kept')
})

test('a server is lost and the only spare is too small: writes go on, and status says what is needed', async () => {
  await cluster.kill(three)
  const warning = 'no node has room for a copy of /shared: it needs [56][0-9] MiB'
  await untilThere(one, `cluster-os status | grep -q '${warning}'`)
  await four.read('echo later | dd of=/shared/public/later conv=fsync')
  assert.equal(await one.read('grep -c ^brick- /var/lib/glusterd/vols/shared/info'), '3')
  assert.equal(await four.read('find /srv/cluster-os-shared -type f'), '')
})

test('once the spare has room, it replaces the server', async () => {
  await four.read('rm /srv/data/filler')
  await untilSafe(cluster, one, two, four)
  assert.equal(await sums(four), await sums(one))
})

test('a query of the heal that takes too long leaves no process behind', async () => {
  const query = 'import gluster; gluster.HEALTH_TIMEOUT_S = 4; print(gluster.health())'
  const answer = await two.read(`cd /usr/share/cluster-os/tasks/shared/controller
    brick=$(cat /run/gluster/vols/shared/*.pid); kill -STOP $brick
    OWN_QUERY=1 python3 -B -c '${query}'; sleep 1
    grep -ls OWN_QUERY=1 /proc/[0-9]*/environ | wc -l; kill -CONT $brick`)
  assert.equal(answer, 'None\n0')
})

test('after a restart, users can enter the top folder and one whose copies were merged', async () => {
  await one.read('mkdir /shared/public/merged && echo kept >/shared/public/merged/file')
  // As after a crash in the middle of a change: every copy is dirty, and none blames another.
  for (const node of cluster.up) {
    await node.read(`cd ${await brickOf(node)}
      setfattr -n trusted.afr.dirty -v 0x000000000000000000000001 public/merged`)
  }
  const gfid = await one.read(
    'getfattr --only-values -n glusterfs.gfid.string /shared/public/merged',
  )
  await one.read(`touch ${await brickOf(one)}/.glusterfs/indices/xattrop/${gfid}`)
  const isMerged = `grep -q '${gfid}. sources= ' /var/log/glusterfs/glustershd.log`
  await untilThere(one, `gluster volume heal shared; ${isMerged}`)
  const servers = [...cluster.up]
  await Promise.all(servers.map((node) => cluster.kill(node)))
  await cluster.restart(...servers)
  await untilThere(two, asUser('nobody', 'grep kept /shared/public/merged/file'))
})

test.run()
