// `setup`, from the installed package, writes a stick. A blank virtual machine installs from it, and a
// second `setup` takes it to a first job. The machine reaches no other.
import assert from 'node:assert/strict'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { type Started, startNodes } from '../nodes.ts'
import { CTRL_C, reply, Workstation } from '../workstation.ts'
import { VM_LIMIT_MS } from './machine.ts'
import { Solo } from './solo.ts'
import { IMAGE, Workshop } from './workshop.ts'

const test = labSuite('lab/vm/setup', { timeoutMs: VM_LIMIT_MS })

const PASSWORD = 'correct horse'
const KEY = reply('Password of the operator key', PASSWORD)
const USER = [
  reply('New password of the user', 'purple giraffe'),
  reply('Confirm', 'purple giraffe'),
]

let started: Started
let desk: Workstation
let shop: Workshop
let solo: Solo

test.before(async () => {
  shop = await Workshop.open('none')
  started = await startNodes(1)
  desk = await Workstation.start(started.lab)
  await desk.installTarball()
  await desk.read(`set -e; cp /mnt/lab/id_ed25519.pub .ssh
    apt-get -qq update; apt-get -qy install fdisk dosfstools mtools`)
  await $`docker cp ${IMAGE.folder}/. ${desk.container}:/root`
  await $`cp -p ${started.lab.folder}/id_ed25519 ${shop.at('key')}`
})

test.after(async () => {
  await shop.close()
  await desk.remove()
  await started.remove()
})

test('it is interrupted, then writes the stick, and a machine installs from it', async () => {
  const answers = [
    reply('Name of the cluster', 'room'),
    reply('ssh, stick or live', 'stick'),
    reply('Node image'),
    reply('Device of the stick', 'stick'),
    reply('wired or wifi'),
    reply('first user', 'ada'),
    reply('SSH key'),
    reply('Time zone', 'Asia/Kolkata'),
    reply('password of the keys', PASSWORD),
    reply('Confirm', PASSWORD),
  ]
  // Without KVM, the other services are too slow to start.
  const setup = 'cluster-os setup --services users,slurm,system'
  await desk.converse(setup, [...answers, [/cluster init/, CTRL_C]], 130)
  assert.match(await desk.converse('cluster-os setup', [KEY]), /The stick is written/)
  await $`docker cp ${desk.container}:/root/stick ${shop.at('stick')}`
  solo = await Solo.fromStick(shop, 'uefi', shop.at('stick'))
  await solo.boot()
})

test('the disk has a UEFI boot entry and an active MBR entry', async () => {
  assert.match(await solo.read('efibootmgr'), /BootCurrent: (\w+)[^]*^Boot\1\* Cluster-OS\s/m)
  assert.match(await solo.read('fdisk -t dos -l -o Boot,Id /dev/nvme0n1'), /^ +ee\n\* +0$/m)
})

test("it has Debian's security source, AMD's firmware, and the screen as console", async () => {
  assert.match(await solo.read('apt-get update --print-uris'), /dists\/trixie-security\/InRelease/)
  assert.notEqual(await solo.read('ls /usr/lib/firmware/amdgpu'), '')
  assert.equal(await solo.read('cat /sys/class/tty/console/active'), 'ttyS0 tty0')
})

test('the second run ends with a first job, and the login that it names works', async () => {
  await solo.until('cluster-os members')
  const address = [reply('Address', `127.0.0.1:${solo.port}`), reply('Trust', 'yes')]
  await desk.converse(
    'cluster-os setup',
    [...address, KEY, ...USER, [/status --wait/, CTRL_C]],
    130,
  )
  const said = await desk.converse('cluster-os setup', [KEY, ...USER])
  const login = /Log in with (ssh .+?),/.exec(said)?.[1] ?? assert.fail(said)
  assert.equal(await desk.read(`${login} srun date +%z`), '+0530\n')
})

test.run()
