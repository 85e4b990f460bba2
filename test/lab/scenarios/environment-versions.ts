// Versions and failures of environments, with tiny packages from a channel in a folder, and
// artifacts. node4 joins in it.
import assert from 'node:assert/strict'
import { renameSync } from 'node:fs'
import { join } from 'node:path'
import { trustLikeThisMachine } from '../../../lab/environment.ts'
import { untilAllList } from '../agents.ts'
import { type Cluster } from '../cluster.ts'
import { batch, type Environments, type EnvironmentsLab, outputOf } from '../environments.ts'
import { heldBy, release } from '../jobs.ts'
import { nodesAt, type TestNode } from '../nodes.ts'
import { scenario } from '../scenario.ts'
import { untilThere } from '../wait.ts'

const CHANNEL = 'file:///mnt/shared/channel'
const greet = (version: string, channel = CHANNEL): string =>
  `channels: [${channel}, nodefaults]\ndependencies: [greet=${version}]\n`

let shared: string
let cluster: Cluster
let operator: Environments

const loaded = (node: TestNode, script: string): Promise<string> =>
  node.read(`su - demo -c 'module load my-tools && ${script}'`)

const test = scenario<EnvironmentsLab>('versions', async (lab) => {
  ;({ shared, cluster, operator } = lab)
  await trustLikeThisMachine(cluster.started.nodes)
})

test("the file of Open-CE's builder works with its channels replaced, and is activated", async () => {
  const file = await operator.write(`#open-ce-variant:py3.11-cpu-openmpi
channels:
- file:/srv/open-ce/condabuild
- defaults
dependencies:
- greet 1.*
name: opence-conda-env-py3.11-cpu-openmpi
variables:
  NOTE: 'it''s $(not) "run"'
`)
  const add = `env add my-tools ${file} --channel file:=${CHANNEL} --channel defaults=${CHANNEL}`
  await operator.operated(add)
  const { prefix } = await operator.newest('my-tools')
  assert.equal(await loaded(operator.node, 'greet'), `greet 1 activated ${prefix}`)
  assert.equal(await loaded(operator.node, 'printenv NOTE'), `it's $(not) "run"`)
  assert.match((await operator.operate(add)).stdout, /already active/)
})

test('a job on the old version finishes while a new one is rolled out, and rollback returns', async () => {
  const script = `#!/bin/bash\nmodule load my-tools\ntouch /tmp/loaded\n${heldBy('rolled')}\nsrun greet\n`
  const options = `--constraint=env_my-tools --nodelist ${operator.node.name}`
  const id = await batch(operator.node, script, options)
  await untilThere(operator.node, 'test -e /tmp/loaded')
  await operator.operated(`env add my-tools ${await operator.write(greet('2'))}`)
  for (const node of cluster.up) assert.match(await loaded(node, 'greet'), /^greet 2 /)
  await release(cluster.up, 'rolled')
  assert.match(await outputOf(cluster, id), /^greet 1 /)
  await operator.operated('env rollback my-tools')
  assert.match(await loaded(operator.node, 'greet'), /^greet 1 /)
})

test('each failure names its cause, and the version in use stays', async () => {
  const lock = `@EXPLICIT\n${CHANNEL}/noarch/greet-3-0.tar.bz2#${'0'.repeat(64)}\n`
  const causes = [
    [greet('99'), /the packages cannot be solved: .*greet/],
    [greet('3', 'http://127.0.0.1:9/channel'), /a channel cannot be reached .*127.0.0.1:9/],
    [lock, /wrong hash: greet-3-0.tar.bz2/],
  ] as const
  for (const [text, cause] of causes) assert.match(await operator.failing('my-tools', text), cause)
  const cache = '/var/cache/cluster-os-environments'
  for (const node of cluster.up) {
    await node.read(`mkdir -p ${cache} && mount -t tmpfs -o size=1m,mode=755 full ${cache}`)
  }
  assert.match(await operator.failing('my-tools', greet('3')), /the disk is full/)
  await cluster.untilService('environments', ({ failed }) =>
    /disk is full/.test(`${failed[0]?.reason}`),
  )
  for (const node of cluster.up) {
    await node.read(`umount ${cache}`)
    assert.match(await loaded(node, 'greet'), /^greet 1 /)
  }
  await operator.operated('env rollback my-tools')
})

test('a late node gets them from its peers, without builder, channel or loop devices', async () => {
  const [late] = nodesAt(cluster.started, 4) as [TestNode]
  const built = `journalctl -u cluster-os-environments | grep '${(await operator.newest('my-tools')).version}: packing'`
  const asked = await Promise.all(cluster.up.map((node) => node.sh(built)))
  const builder = cluster.up.find((_, at) => asked[at]?.exitCode === 0) ?? assert.fail('no builder')
  await cluster.kill(builder)
  renameSync(join(shared, 'channel'), join(shared, 'away'))
  await late.read('rm /dev/loop*')
  await cluster.join(late)
  // Until then, the dead builder counts among the three that are ready.
  await untilAllList([cluster.first], cluster.up)
  for (const role of ['users', 'environments']) await cluster.ready(role)
  assert.match(await loaded(late, 'greet'), /^greet 1 /)
  await late.read('test ! -e /var/cache/cluster-os-environments')
  const shown = await late.read('cluster-os env show my-tools')
  assert.match(shown, /node4: unpacked to the disk, as loop mounts do not work there/)
  await untilThere(late, 'scontrol show node node4 | grep -q "Features=.*env_my-tools"')
  await cluster.restart(builder)
  for (const role of ['environments', 'slurm']) await cluster.ready(role)
  assert.match(await loaded(builder, 'greet'), /^greet 1 /)
  renameSync(join(shared, 'away'), join(shared, 'channel'))
})

test('a site role gets a pinned artifact, and a removed environment is gone', async () => {
  const { node } = operator
  await node.read('head -c 9000000 /dev/urandom >/root/data')
  const sha256 = await node.read('cluster-os artifact add /root/data')
  const role = `{bundle: ${await cluster.desired.push('dataset', node)}, artifacts: {data: ${sha256}}}`
  assert.equal((await operator.operate('env remove my-tools')).exitCode, 0)
  await operator.configure(['roles', 'dataset'], role)
  for (const each of cluster.up) {
    assert.equal(await each.read('sha256sum </srv/dataset | cut -c 1-64'), sha256)
    await each.read(
      'test ! -e /opt/cluster-os/envs/my-tools -a ! -e /opt/cluster-os/modules/my-tools',
    )
  }
  assert.match(
    await node.read('cluster-os artifact list'),
    new RegExp(`${sha256} +9\\.\\d MiB +4 +in use`),
  )
})

export { test as versions }
