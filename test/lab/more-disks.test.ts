// `cluster-os disk add` on loop devices: a scratch disk, interrupted moves and missing disks.
// vm/upkeep.test.ts covers what containers lack: udev, fsck and the immutable mount point.
import assert from 'node:assert/strict'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { allowDisks, connectDisk } from './disks.ts'
import { LAB_LIMIT_MS, nodesAt, type TestNode } from './nodes.ts'
import { asUser, brickOf, untilSafe, untilStatus } from './shared.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/more-disks', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

const [BRICKS, SCRATCH] = ['/srv/cluster-os-shared', '/var/lib/slurm/job-tmp']

type Three = [TestNode, TestNode, TestNode]
let cluster: Cluster
let [one, two, three] = [] as unknown as Three
let signing: string
let disk: string

const add = (device: string, use: string): string =>
  `cluster-os disk add node3 ${device} --for ${use} ${signing}`
const untilShown = (text: string) =>
  untilThere(one, `sleep 1; cluster-os status | grep -q '${text}'`)
const untilIdle = () => untilThere(one, 'sinfo -h -n node3 -o %T | grep -qx idle')
const diskOfJob = (): Promise<string> =>
  one.read(
    asUser('nobody', `srun -I60 -w node3 sh -c 'touch $TMPDIR/x && findmnt -no SOURCE -T $TMPDIR'`),
  )

const pauseHeal = () => untilThere(one, 'gluster volume heal shared disable')
const sums = async (node: TestNode): Promise<string> =>
  node.read(`cd ${await brickOf(node)}/public; find -type f | sort | xargs cksum | cksum`)

async function healOnceShown(text: string): Promise<void> {
  await untilShown(text)
  await untilThere(one, 'gluster volume heal shared enable')
}

async function assertInService(): Promise<void> {
  await untilIdle()
  await untilSafe(cluster, one, two, three)
  assert.equal(await sums(three), await sums(one))
}

/** Starts a move as the unit `move`. Its copy waits for a file that has a lease. */
async function interruptMove(interrupt: () => Promise<unknown>): Promise<void> {
  const lease = `import fcntl, os, signal
signal.signal(signal.SIGIO, lambda *_: open("/run/copying", "w"))
fcntl.fcntl(os.open("/srv/held", os.O_RDWR), fcntl.F_SETLEASE, fcntl.F_WRLCK)
while True: signal.pause()`
  await three.read(
    `echo x >/srv/held; ln -f /srv/held ${BRICKS}; systemd-run -G -u lease python3 -c '${lease}'`,
  )
  try {
    await one.read(`systemd-run -G -u move -E HOME=/root ${add(disk, 'shared')}`)
    await untilThere(three, 'rm /run/copying 2>&-')
    await two.read('date | dd of=$(mktemp -p /shared/public) conv=fsync')
    await interrupt()
    await untilThere(three, '! pgrep -f "add-dis[k]"')
  } finally {
    await three.sh('systemctl stop lease')
  }
}

test.before(async () => {
  cluster = await Cluster.start(3, 'shared,slurm,system')
  ;[one, two, three] = nodesAt(cluster.started, 1, 2, 3) as Three
  await allowDisks(three)
  await cluster.join(one, two, three)
  signing = (await cluster.desired.operator.moveTo(one.container)).join(' ')
  await untilSafe(cluster, one, two, three)
  await cluster.ready('slurm')
  await cluster.ready('system')
  await one.read('head -c 9M /dev/urandom >/shared/public/large')
  disk = await connectDisk(three, 'shared')
})

test.after(() => cluster.started.remove())

test('jobs get their temporary folder on a scratch disk', async () => {
  const device = await connectDisk(three, 'scratch')
  await one.read(add(device, 'scratch'))
  assert.equal(await diskOfJob(), device)
})

test('after Ctrl-C in a move, the server goes on with its old folder, and the disk is blank', async () => {
  await interruptMove(() => one.read('systemctl kill -s INT move'))
  await assertInService()
  assert.match(await one.read(`${add(disk, 'shared')} --check`), /\(blank\)/)
})

test('a move that was killed on the node is undone, and succeeds when it is run again', async () => {
  await interruptMove(() => three.read('kill -KILL $(ps -o ppid= -C cp)'))
  await assertInService()
  await one.read(add(disk, 'shared'))
  assert.equal(await three.read(`findmnt -no SOURCE ${BRICKS}`), disk)
  await assertInService()
})

test('a server boots without its disks: /shared goes on, the node takes no jobs, and status says why', async () => {
  await bootWithoutDisks()
  await untilShown('the scratch disk of node3 is missing')
  await untilStatus(cluster, /^2 of 3 copies up \(node3 down\)/)
  await untilThere(one, `sinfo -h -n node3 -o %E | grep -q '${SCRATCH} does not answer'`)
  await untilThere(three, 'echo later | dd of=/shared/public/later conv=fsync')
  await two.read('cd /shared/public; seq 100 | split -l 1 -a 3')
  assert.equal(await three.read(`find ${BRICKS} ${SCRATCH} -mindepth 1`), '')
})

test('disks that are connected later are used, and status shows the heal', async () => {
  await pauseHeal()
  await connectDisk(three, 'shared')
  const device = await connectDisk(three, 'scratch')
  await healOnceShown('sending missed changes: [0-9]* of 1[0-9][0-9] entries')
  await assertInService()
  assert.equal(await diskOfJob(), device)
})

test('a new disk replaces a missing one, and gets all files', async () => {
  await bootWithoutDisks()
  await connectDisk(three, 'scratch')
  const command = add(await connectDisk(three, 'new'), 'shared')
  assert.match((await one.sh(command)).stderr, /to start with an empty one, add --force/)
  await pauseHeal()
  await one.read(`${command} --force`)
  await healOnceShown('receiving /shared: [0-9]*% of')
  await assertInService()
})

async function bootWithoutDisks(): Promise<void> {
  await cluster.kill(three)
  // Not `restart`, which refuses a node with failed mounts.
  await $`docker start ${three.container}`
  cluster.up.push(three)
  await untilShown('the shared disk of node3 is missing')
}

test.run()
