// A server misses an evening's changes, and another is away in the morning. GlusterFS heals nothing
// then. All files can be used anyway, and the three copies are the same once all are back.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { overlayOf } from './agents.ts'
import { Cluster } from './cluster.ts'
import { LAB_LIMIT_MS, nodesAt, type TestNode } from './nodes.ts'
import { asUser, brickOf, untilSafe, untilStatus } from './shared.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/shared-two-of-three', { campaign: true, timeoutMs: LAB_LIMIT_MS })

const DAY = `mkdir -p kept old/deep gone/deep swapped kind
  for name in edited replaced deleted moved linked kept/a old/deep/a gone/deep/a swapped/a; do
    echo day $name >$name; done; ln -s edited link`
const EVENING = `echo evening >>edited; echo evening >draft; mv draft replaced; rm -r deleted gone
  mv moved kept/moved; ln linked kept/linked; mv old new; echo evening >new/deep/b
  mv swapped aside; mkdir swapped; rmdir kind; echo evening >kind; ln -sf replaced link
  mkdir -p tree/a/b; for at in $(seq 200); do echo $at >tree/a/b/$at; done; chmod 700 tree/a
  chmod 600 edited replaced; chmod 640 kept/a
  echo evening >"$(printf 'odd \\377 name')"`
const MORNING = `echo morning >>replaced; echo morning >deleted; mkdir gone; mv tree/a/b/1 kept/1
  echo morning >tree/a/b/new; rm tree/a/b/2; echo morning >>new/deep/a; echo morning >kept/b`
const LISTING = `find . -printf '%y %m %u %g %p %l\\n' | LC_ALL=C sort | cat -v
  find . -type f -exec md5sum {} + | LC_ALL=C sort | cat -v`
const FOLDER = '/shared/public/work'
const LOCAL = '/var/tmp/work'

/** Marks `$file` of a brick. Only a node's own brick has a file system's id. */
const blameOthers = (mark: string): string =>
  `others=$(grep -lx brick-fsid=0 /var/lib/glusterd/vols/shared/bricks/*)
  for id in $(sed -n 's/^brick-id=//p' $others); do setfattr -n trusted.afr.$id -v 0x${mark} $file; done`

let cluster: Cluster
let [one, two, three] = [] as unknown as [TestNode, TestNode, TestNode]

/** As a user: in the shared folder, and for comparison on the disk of node 3, which stays on. */
async function change(script: string): Promise<void> {
  for (const folder of [FOLDER, LOCAL])
    await three.read(asUser('ops', `set -e; mkdir -p ${folder}; cd ${folder}; ${script}`))
}

/** Only root can enter a brick. */
const list = (on: TestNode, top: string) =>
  on.read(asUser(top === FOLDER ? 'ops' : 'root', `cd ${top} && { ${LISTING}; } 2>&1`))

async function assertSame(node: TestNode, folder = FOLDER): Promise<void> {
  assert.equal(await list(node, folder), await list(three, LOCAL), `${node.name}:${folder}`)
}

async function switchOff(node: TestNode): Promise<void> {
  await cluster.kill(node)
  await untilStatus(cluster, /copies up .*down/)
}

/** Node 1 returns after node 2 has gone. */
async function morningWithoutTwo(): Promise<void> {
  await switchOff(two)
  await cluster.restart(one)
  await cluster.ready('shared', ({ notes = [] }) =>
    notes.some(({ reason }) => reason.includes('2 of 3 copies up (node2 down)')),
  )
}

async function assertThreeSameCopies(): Promise<void> {
  await untilSafe(cluster, one, two, three)
  for (const node of [one, two, three]) await assertSame(node, `${await brickOf(node)}/public/work`)
}

test.before(async () => {
  cluster = await Cluster.start(3, 'users,shared')
  ;[one, two, three] = nodesAt(cluster.started, 1, 2, 3) as [TestNode, TestNode, TestNode]
  await cluster.join(one, two, three)
  await untilSafe(cluster, one, two, three)
})
test.after(() => cluster.started.remove())

test('what one server has missed can be read and changed while another is away', async () => {
  await change(DAY)
  await switchOff(one)
  await change(EVENING)
  await morningWithoutTwo()
  for (const node of [one, three]) await assertSame(node)
  await change(MORNING)
  for (const node of [one, three]) await assertSame(node)
})

test('when the third server returns, all three copies become the same', async () => {
  await cluster.restart(two)
  await untilSafe(cluster, one, two, three)
  for (const node of [one, two, three]) {
    await assertSame(node)
    await assertSame(node, `${await brickOf(node)}/public/work`)
  }
})

test('a folder in which both servers have missed names waits for the third', async () => {
  await switchOff(one)
  await change('rm kept/a')
  await switchOff(two)
  await cluster.restart(one)
  await cluster.ready('shared', ({ ready }) => ready === 2)
  await change('rm kept/b')
  await switchOff(three)
  await cluster.restart(two)
  await untilThere(one, "cluster-os status | grep 'some files cannot be opened: switch on node3'")
  await untilThere(one, '! cluster-os status --wait --timeout 1s')
  await one.read(`test ! -e ${await brickOf(one)}/public/work/kept/b`)
  await cluster.restart(three)
  await assertThreeSameCopies()
})

// As in a new or upgraded volume, until the controller could set that option.
test('a renamed folder can be opened though GlusterFS keeps no index of changed names', async () => {
  await untilThere(one, "gluster volume info | grep 'granular-entry-heal: en'")
  await one.read('gluster --mode=script volume heal shared granular-entry-heal disable')
  await change('mkdir -p first/deep; echo day >first/deep/a; echo day >dropped')
  await switchOff(one)
  await change('mv first second; rm dropped; echo evening >private; chmod 600 private')
  await morningWithoutTwo()
  for (const node of [one, three]) await assertSame(node)
  await cluster.restart(two)
  await assertThreeSameCopies()
})

test('a file that a server was creating when it was killed can be opened and deleted', async () => {
  const folder = 'public/interrupted'
  await one.read(`mkdir /shared/${folder}`)
  // What the kill leaves: a name and a gfid on one brick, with no link and no mark.
  const file = `${await brickOf(three)}/${folder}/file`
  await three.read(`touch ${file}; setfattr -n trusted.gfid -v 0x${'4a'.repeat(16)} ${file}`)
  await cluster.kill(three)
  await cluster.restart(three)
  await untilSafe(cluster, one, two, three)
  // The fault shows only if the mount learns the name from a listing.
  await untilThere(three, `ls -l /shared/${folder} >/run/listing && grep ' file$' /run/listing`)
  await three.read(`cat /shared/${folder}/file && rm -r /shared/${folder}`)
  await untilSafe(cluster, one, two, three)
})

test('of a name that two nodes made at once, the empty loser goes, and a full one is named', async () => {
  const folder = 'public/raced'
  await one.read(`cd /shared; mkdir -p ${folder}/folder; cd ${folder}
    ln -s to link; echo right | tee folder/file full empty; sync`)
  const gfid = await one.read(`getfattr --only-values -n glusterfs.gfid.string /shared/${folder}`)
  // What the race leaves: entries with other ids on one brick, and bricks that blame each other.
  await one.read(`set -e; top=${await brickOf(one)}; cd $top/${folder}
    id_of() { getfattr -h --only-values -n trusted.gfid $1 | od -An -tx1 | tr -d ' '; }
    link_of() { id_of $1 | sed -E 's,(..)(..)(.{4})(.{4})(.{4})(.{4}),\\1/\\2/\\1\\2\\3-\\4-\\5-\\6-,'; }
    for name in folder/file folder link full empty; do rm $top/.glusterfs/$(link_of $name); done
    rm -r ./*; mkdir folder; ln -s to link; echo other >full; touch empty
    for name in folder link full empty; do
      setfattr -h -n trusted.gfid -v 0x$(tr -d - </proc/sys/kernel/random/uuid) $name
      link=$top/.glusterfs/$(link_of $name); mkdir -p $(dirname $link)
      if test $name = folder; then ln -s ../../$(link_of .)/folder $link
      else ln -P $name $link; fi
    done`)
  for (const node of [one, two, three]) {
    const index = `${await brickOf(node)}/.glusterfs/indices`
    await node.read(`file=${await brickOf(node)}/${folder}; ${blameOthers('000000000000000000000001')}
      mkdir -p ${index}/entry-changes/${gfid}; cd ${index}/entry-changes/${gfid}
      touch folder link full empty ${index}/xattrop/${gfid}`)
  }
  await untilThere(one, `cluster-os status | grep 'all are kept: /shared/${folder}/full'`)
  assert.equal(await one.read(`cat ${await brickOf(one)}/${folder}/full`), 'other')
  const brick = `$(gluster volume info | grep -oP "^Brick.: \\K${await overlayOf(two)}:.*")`
  await two.read(`gluster volume heal shared split-brain source-brick ${brick} /${folder}/full`)
  await untilSafe(cluster, one, two, three)
  const read = 'readlink link; cat folder/file full empty'
  assert.equal(
    await one.read(`cd ${await brickOf(one)}/${folder}; ${read}`),
    'to\nright\nright\nright',
  )
})

test('a split brain is named by status, and each version stays until the operator chooses', async () => {
  await one.read('echo same >/shared/public/split; sync /shared/public/split')
  const blame = blameOthers('000000010000000000000000')
  const queue = `gfid=$(getfattr --only-values -n glusterfs.gfid.string /shared/public/split)`
  for (const node of [one, two, three]) await node.read(`${queue}; echo $gfid >/run/gfid`)
  for (const node of [one, two, three]) {
    const brick = await brickOf(node)
    await node.read(`file=${brick}/public/split; hostname >$file; ${blame}
      touch ${brick}/.glusterfs/indices/xattrop/$(cat /run/gfid)`)
  }
  await untilThere(one, "cluster-os status | grep 'all are kept: /shared/public/split'")
  for (const node of [one, two, three])
    await node.read(`cp ${await brickOf(node)}/public/split /shared/public/split.$(hostname)`)
  const brick = `$(gluster volume info | sed -n 's/^Brick1: //p')`
  await one.read(`gluster volume heal shared split-brain source-brick ${brick} /public/split`)
  await untilSafe(cluster, one, two, three)
  assert.equal(await two.read('cat /shared/public/split.*'), 'node1\nnode2\nnode3')
})

test.run()
