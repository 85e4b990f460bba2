// The root file system of a live stick, as containers that reach no other machine. A PC that starts
// again is another container. The backup's disk is a folder of this machine.
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { defaultServices } from '../../../agent/src/cluster/bundles/builtin.ts'
import { ensureDaemon } from '../../../lab/daemon.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { assertFirstPlot } from '../acceptance/brought.ts'
import { converge, runCell } from '../kubernetes.ts'
import { nodesAt, type Started, startNodes, type TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'
import { VM_LIMIT_MS } from './machine.ts'
import { asDemo } from './room.ts'
import { importLiveRoot, SEED_ASIDE } from './root-image.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/live-root', { timeoutMs: VM_LIMIT_MS })

const TAG = `cluster-os-lab:live-root-${process.pid}`
const PASSWORD = 'a long password'
const DISK = '/mnt/shared/backup'

let shop: Workshop
let started: Started
let node: TestNode

const at = (position: number): TestNode => nodesAt(started, position)[0] as TestNode
const operate = (through: TestNode, ...words: string[]) =>
  shop.operate([...words, ...shop.via(through.ipv4)])
const switchOn = (each: TestNode) => each.read(`mv ${SEED_ASIDE} /etc/cluster-os`)
const hubPage = () => node.read(`curl -fsk https://${node.ipv4}:30443/hub/login`)

async function untilUp(first: TestNode, count: number): Promise<void> {
  await untilThere(first, `cluster-os status | grep '${count} of ${count} nodes up'`)
  await converge(first)
}

async function assertSelftest(): Promise<void> {
  const { exitCode, stdout, stderr } = await node.sh('cluster-os selftest --wait')
  assert.equal(exitCode, 0, stdout + stderr)
  assert.doesNotMatch(stdout, /skipped/)
}

async function assertRecovered(each: TestNode, cluster: string): Promise<void> {
  const file = shop.at('operator/.cluster-os/lab/recovery.json')
  const target = ['--target', `${each.name}:${DISK}`]
  await operate(each, 'backup', 'recover', file, ...target, '--cluster', cluster)
  assert.equal(await each.read(asDemo('cat ~/thesis')), 'last words')
  await each.read(`printf '%s\\0' '${PASSWORD}' | unix_chkpwd demo nonull`)
  await each.kill()
}

test.before(async () => {
  await ensureDaemon()
  shop = await Workshop.open([...defaultServices(), 'live'].join())
  await importLiveRoot(shop, await shop.liveStick(PASSWORD), TAG)
  mkdirSync(shop.at('usb'))
  started = await startNodes(6, { image: TAG, isOffline: true, shared: shop.at('usb') })
  node = at(1)
})

test.after(async () => {
  await started.remove()
  await $({ nothrow: true })`docker image rm ${TAG}`
  await shop.close()
})

test('three PCs pass selftest, and the first user plots, with no command', async () => {
  await Promise.all(nodesAt(started, 1, 2, 3).map(switchOn))
  await untilThere(node, 'id demo')
  await untilUp(node, 3)
  await assertSelftest()
  await assertFirstPlot(node)
})

test('without a backup, status, the hub and shutdown warn', async () => {
  assert.match(
    (await node.sh('cluster-os status')).stdout,
    /switching off loses all users and files/,
  )
  assert.match(await hubPage(), /There is no backup: switching off loses all files/)
  const { exitCode, stdout } = await operate(node, 'shutdown').nothrow()
  assert.notEqual(exitCode, 0)
  assert.match(stdout, /switching off loses all users and files/)
})

test('a PC that starts again is a new node, and its old self is forgotten', async () => {
  await node.read(asDemo('echo first words >~/thesis'))
  await at(3).kill()
  await switchOn(at(4))
  await untilThere(node, "cluster-os status | grep '3 copies on.*node4'", 400_000)
  await untilThere(node, '! { cluster-os status; sinfo; kubectl get nodes; } | grep node3', 400_000)
  await untilUp(node, 3)
  assert.equal(await at(4).read(asDemo('srun -w node4 cat ~/thesis')), 'first words')
  await assertSelftest()
})

test('a backup that fails is reported to users before the end, until it works', async () => {
  await operate(node, 'backup', 'setup', `node1:${DISK}`)
  await node.read(`mv ${DISK} ${DISK}.away`)
  const until = await node.read("date -d '+200 minutes' +%H:%M")
  await operate(
    node,
    'config',
    'set',
    'roles.live.vars',
    `{live_until: "${until}", live_closing_minutes: 200}`,
  )
  await untilThere(at(2), 'grep FAILED /etc/cluster-os-alert')
  await untilThere(node, "cluster-os status | grep 'so switching off loses work'")
  assert.match(await runCell(node, 'kubernetes', 'print(1)', false), /Jobs have ended.*FAILED/)
  assert.match((await node.sh(asDemo('srun true'))).stderr, /starts no more jobs/)
  await node.read(`mv ${DISK}.away ${DISK}`)
  await untilThere(at(2), "grep 'Save your work' /etc/cluster-os-alert")
  await operate(node, 'config', 'set', 'roles.live.vars.live_until', 'none')
})

test('shutdown ends with a backup', async () => {
  await node.read(asDemo('echo last words >~/thesis'))
  assert.match((await operate(node, 'shutdown')).stdout, /making the last backup[^]*backed up/)
  await $`docker wait ${nodesAt(started, 1, 2, 4).map(({ container }) => container)}`
})

test("the next live cluster recovers the user's file and password", async () => {
  await switchOn(at(5))
  await untilThere(at(5), 'id demo')
  await untilUp(at(5), 1)
  await assertRecovered(at(5), 'lab')
})

test('so does a permanent cluster, with other keys', async () => {
  const password = ['--password-file', shop.at('operator/password')]
  await shop.operate(['cluster', 'init', '--name', 'own', '--kubernetes', 'upstream', ...password])
  const seed = shop.at('own.yml')
  await shop.operate([
    'seed',
    'create',
    '--cluster',
    'own',
    '-o',
    seed,
    '--ssh-key',
    shop.at('key.pub'),
  ])
  await $`docker cp ${seed} ${at(6).container}:${SEED_ASIDE}`
  await at(6).read('rm -r /var/lib/cluster-os-live /etc/motd.d/cluster-os-live')
  await switchOn(at(6))
  await untilUp(at(6), 1)
  await assertRecovered(at(6), 'own')
})

test.run()
