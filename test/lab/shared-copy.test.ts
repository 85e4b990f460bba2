// A copy of tasks/shared under another name is a site's bundle, as in docs/extend/services.md.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { LAB_LIMIT_MS, nodesAt, type Ran, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/shared-copy', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

let cluster: Cluster
let operator: Environments
let [one, two, three] = [] as unknown as [TestNode, TestNode, TestNode]

async function deployAs(name: string): Promise<Ran> {
  await $`docker cp ${join(ROOT, 'tasks/shared')} ${one.container}:/root/${name}`
  await one.read(`sed -i 's/^name: .*/name: ${name}/' /root/${name}/role.yml`)
  return operator.operate(`deploy /root/${name} --timeout 10m`)
}

const untilSafe = () =>
  cluster.ready('scratch', ({ notes = [] }) =>
    notes.some(({ reason }) => reason.endsWith('survive the death of any one node')),
  )

test.before(async () => {
  cluster = await Cluster.start(3, 'users')
  ;[one, two, three] = nodesAt(cluster.started, 1, 2, 3) as [TestNode, TestNode, TestNode]
  await cluster.join(one, two, three)
  await cluster.ready('mesh')
  operator = await Environments.on(one, cluster)
  await operator.operated('user add demo')
})

test.after(() => cluster.started.remove())

test('a copy with another name mounts its own folder, and leaves the homes alone', async () => {
  const { exitCode, stdout, stderr } = await deployAs('scratch')
  assert.equal(exitCode, 0, stdout + stderr)
  await untilSafe()
  await three.read('echo before | runuser -u demo -- dd of=/scratch/public/file conv=fsync')
  assert.equal(await two.read('test ! -e /shared && echo ~demo'), '/home/demo')
  assert.match(await two.read('cluster-os selftest'), /^ok +shared folder/m)
})

test('its files survive the death of a server, which catches up on return', async () => {
  await cluster.kill(three)
  await two.read('echo after >> /scratch/public/file')
  await untilThere(one, 'test "$(xargs < /scratch/public/file)" = "before after"')
  await cluster.restart(three)
  await untilThere(three, 'grep after /srv/cluster-os-scratch/brick-1/public/file')
  await untilSafe()
})

const PERMISSION = '/run/cluster-os-scratch/lease-until'
const HAS_LEASES =
  'grep -z ^CLUSTER_OS_LEASES= /proc/$(systemctl show -P MainPID cluster-os-scratch)/environ'

async function assertShared(word: string): Promise<void> {
  await untilThere(three, `mountpoint /scratch && echo ${word} > /scratch/public/word`)
  await untilThere(one, `grep ${word} /scratch/public/word`)
}

test('a node that cannot compile the library mounts without it, and no node caches folders', async () => {
  await untilThere(one, `cat ${PERMISSION}`)
  await three.read(`mv /usr/bin/gcc /root; rm /var/lib/cluster-os-scratch/native-*.so`)
  await untilThere(one, "cluster-os status | grep 'its library could not be compiled'")
  await untilThere(one, `test ! -e ${PERMISSION}`)
  await assertShared('without')
  await three.read('mv /root/gcc /usr/bin; rm /run/cluster-os-scratch/build-error')
  await untilThere(one, `cat ${PERMISSION}`)
})

test('a setting switches the folder leases off', async () => {
  await operator.operated('config set roles.scratch.vars.shared_folder_leases false')
  for (const node of [one, two, three]) {
    await untilThere(node, `test ! -e ${PERMISSION} && mountpoint /scratch && ! ${HAS_LEASES}`)
  }
  await assertShared('off')
  assert.doesNotMatch(await one.read('cluster-os status'), /small files are slow/)
})

test('a second GlusterFS folder is refused, and switching it off harms nothing', async () => {
  const state = `systemctl show -P MainPID glusterd cluster-os-scratch
    cat /etc/systemd/system/glusterd.service.d/cluster-os.conf /scratch/public/file`
  const before = await two.read(state)
  await operator.operate('config enable shared --no-wait')
  await cluster.untilService('shared', (service) =>
    JSON.stringify(service).includes("the role scratch already uses this machine's GlusterFS"),
  )
  const { exitCode, stdout, stderr } = await deployAs('second')
  assert.equal(exitCode, 2, stdout + stderr)
  assert.match(stdout + stderr, /the role second cannot run beside the role shared/)
  for (const role of ['second', 'shared']) {
    const off = await operator.operate(`config set roles.${role}.state off --no-wait`)
    assert.equal(off.exitCode, 0, off.stderr)
  }
  await untilThere(two, 'test ! -e /var/lib/cluster-os-shared/view.json')
  await untilSafe()
  assert.equal(await two.read(state), before)
})

test.run()
