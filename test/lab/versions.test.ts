// (Campaign.) The hourly versions on a disk that fills, and when their node dies.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { addDataDisk, DATA_DISK } from './disks.ts'
import type { TestNode } from './nodes.ts'
import { untilSafe } from './shared.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/versions', { timeoutMs: 900_000, campaign: true })
const lab = new ServicesLab()

const NOW = 'cluster-os backup now --versions'
const FOLDER = '/var/lib/cluster-os-backup/versions/'

async function holderOf(): Promise<TestNode> {
  await untilThere(lab.node, "cluster-os status | grep -q 'node.: versions back to'")
  const [, name] = /(node\d): versions back to/.exec(await lab.node.read('cluster-os status')) ?? []
  const found = lab.nodes.find((each) => each.name === name)
  assert.ok(found)
  return found
}

const mibOf = async (node: TestNode, script: string): Promise<number> =>
  Number.parseInt(await node.read(script), 10)

test.before(() => lab.start('users,shared', (node) => addDataDisk(node, 256)))
test.after(() => lab.cluster.started.remove())

test('the versions shrink as the disk fills, and users lose only the minimum', async () => {
  await untilSafe(lab.cluster, ...lab.nodes)
  const holder = await holderOf()
  await lab.as('demo', 'echo draft >essay; head -c 20M /dev/urandom | dd of=data obs=1M')
  await lab.node.read(NOW)
  await lab.as('demo', 'rm essay data')
  const held = (): Promise<number> => mibOf(holder, `du -sm ${FOLDER}`)
  assert.ok((await held()) >= 20)
  const total = await mibOf(holder, `echo $(($(stat -f -c %b ${DATA_DISK}) / 256))`)
  const free = await mibOf(holder, `echo $(($(stat -f -c %f ${DATA_DISK}) / 256))`)
  const room = free + (await held()) - 0.12 * total
  const append = 'dd if=/dev/zero of=large bs=1M oflag=append conv=notrunc status=none'
  // Up to where `status` would begin to warn.
  await lab.as('demo', `${append} count=${Math.floor(free - 0.22 * total)}`)
  await untilThere(holder, `test $(du -sm ${FOLDER} | cut -f1) -le ${Math.ceil(0.02 * total)}`)
  const write = `while ${append} count=2; do sleep 0.5; done`
  assert.match((await lab.tryAs('demo', write)).stderr, /No space left/)
  const stored = await mibOf(lab.node, 'du -m --apparent-size ~demo/large')
  assert.ok(stored >= room - 0.02 * total, `${stored} of ${room} MiB`)
  assert.match(await lab.node.read(NOW), /left out: caches, installed packages, files over/)
  await lab.as('demo', 'rm large')
  await lab.untilRisk()
  await untilThere(lab.node, "su - demo -c 'echo 1 >small && rm small'")
  assert.equal(await lab.as('demo', 'cluster-os backup restore essay >&2; cat essay'), 'draft')
})

test('their node dies during a pass, and another goes on by itself', async () => {
  const holder = await holderOf()
  const [other] = lab.othersOf(holder)
  const list = async (): Promise<string> => other.read('cluster-os backup list --versions')
  const before = await list()
  await lab.as('demo', 'echo newer >essay')
  await holder.read(
    `systemd-run -qG ${NOW}; until pkill -STOP -f '^restic .* backup --json'; do :; done`,
  )
  await holder.kill()
  const warning = `versions from .* are on ${holder.name}, which is down; new ones go to`
  await untilThere(other, `cluster-os status | grep -q '${warning}'`)
  await untilThere(other, "cluster-os backup list --versions | grep -q 'version,'")
  const restore = 'rm essay; cluster-os backup restore essay >&2; cat essay'
  assert.equal(await lab.as('demo', restore, other), 'newer')
  await holder.start()
  await untilSafe(lab.cluster, ...lab.nodes)
  await lab.untilRisk()
  await untilThere(other, `cluster-os status | grep -q '${holder.name}: versions back to'`)
  await other.read(NOW)
  const after = await list()
  assert.ok(after.startsWith(before) && after.length > before.length, after)
})

test.run()
