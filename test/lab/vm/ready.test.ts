// Virtual PCs start from the release's ready stick, which is write-protected, and a keyboard alone
// makes them a cluster. A container is the operator's laptop.
import assert from 'node:assert/strict'
import { accelerator } from '../../../images/packer.ts'
import { writeReadyStick } from '../../../images/ready-stick.ts'
import { SERVICES_BASE } from '../../../lab/image.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { startNodes } from '../nodes.ts'
import { until } from '../wait.ts'
import {
  answer,
  answerSetup,
  askToJoin,
  choose,
  Laptop,
  runFirstCell,
  typePasswords,
} from './keyboard.ts'
import { device, Machine, slowClock, stopMachines, VM_LIMIT_MS } from './machine.ts'
import { Room } from './room.ts'
import { IMAGE, Workshop } from './workshop.ts'

const test = labSuite('lab/vm/ready', { timeoutMs: 3 * VM_LIMIT_MS })

const GENERATOR = 'usr/lib/systemd/system-generators/cluster-os-welcome'
const PC = ['-m', '8192', '-smp', '2']
/** Kernel options that make emulation faster. The first does what FIXED_ADDRESSES does; the last is for `slowClock`. */
const FASTER = Array.from(
  ' norandmaps mitigations=off no_timer_check',
  (key) => ({ ' ': 'spc', '=': 'equal', _: 'shift-minus' })[key] ?? key,
)
/** In the stick's menu. */
const KEYS = { install: ['down', 'ret'], live: ['e', 'down', 'down', 'end', ...FASTER, 'ctrl-x'] }

let shop: Workshop
let room: Room
let laptop: Laptop
let first: string

async function fromStick(name: string, entry: 'live' | 'install', ...devices: string[][]) {
  const stick = device.stick(shop.at('stick.img'), 'readonly')
  const more = { board: name, env: entry === 'live' ? slowClock() : {} }
  const machine = new Machine(`ready-${name}`, shop.folder, 'secure', [PC, stick, ...devices], more)
  await machine.expect(/Install Cluster-OS on a disk/)
  for (const key of KEYS[entry]) await machine.control(`sendkey ${key}`)
  return machine
}

async function startLive(name: string): Promise<Machine> {
  const machine = await fromStick(name, 'live', await room.cable())
  await machine.expect(/You can pull the stick now/)
  await machine.control('device_del usb-stick')
  return machine
}

const fromDisk = (name: string, cable: string[]): Machine =>
  new Machine(`ready-${name}`, shop.folder, 'secure', [PC, device.nvme(shop.at(name)), cable], {
    board: name,
  })

async function install(name: string): Promise<void> {
  await $`truncate --size 32G ${shop.at(name)}`
  const machine = await fromStick(name, 'install', device.nvme(shop.at(name)))
  assert.match(await machine.expect(/Type the name of the disk/), /blank[^]*always asks/)
  machine.type('nvme0n1')
  assert.match(
    await machine.expect(/type reboot, to restart\.[^]*type reboot, to restart\./),
    /is installed/,
  )
  await machine.pullStick()
}

/** Without KVM, two installed PCs with all services would take hours. */
async function lighten(name: string): Promise<void> {
  if (accelerator() !== 'tcg') return
  const [disk, root] = [shop.at(name), shop.at('root')]
  const largest = await $`partx -go START,SECTORS ${disk} | sort -nk 2 | tail -n 1`
  const offset = 512 * Number.parseInt(largest.stdout, 10)
  await $`mount -o loop,offset=${offset},X-mount.mkdir ${disk} ${root}`
  await $({ cwd: root })`echo kernel.randomize_va_space=0 >etc/sysctl.d/emulated.conf
    sed -i '/^ExecStart=-/s/$/ --services users,system,slurm/' ${GENERATOR}`
  await $`umount ${root}`
}

async function found(machine: Machine, isLive: boolean): Promise<void> {
  await choose(machine, '1')
  await answerSetup(machine, isLive)
  await typePasswords(machine)
  await laptop.node.read('rm -rf ~/room')
  const { address, shown } = await laptop.takeKeys(machine)
  assert.match(shown, /room is set up, and ada can log in/)
  if (isLive) assert.match(shown, /hub: https:/)
  await machine.expect(/login:/)
  first = address
}

async function untilShown(address: string, script: string, wanted: RegExp): Promise<string> {
  let output = ''
  await until(
    `${address} shows ${wanted}`,
    async () => wanted.test((output = (await laptop.try(laptop.ssh(address, script))).output)),
    () => Promise.resolve(output),
  )
  return output
}

/** The first user logs in on the second PC too. */
async function untilBothAreUp(): Promise<void> {
  const status = await untilShown(first, 'sudo cluster-os status', /2 of 2 nodes up[^]*users: ok/)
  const second = status.match(/(?<=alive +)[\d.]+/g)?.find((address) => address !== first)
  await untilShown(second ?? assert.fail(status), 'id', /uid=\d+\(ada\)/)
}

async function join(machine: Machine): Promise<void> {
  await laptop.operate(first, 'netboot start')
  await laptop.operate(first, `netboot accept ${await askToJoin(machine)}`)
  await answer(machine, /Enter shows the state of this PC: /, '')
  await untilBothAreUp()
}

test.before(async () => {
  shop = await Workshop.open('all')
  await writeReadyStick(IMAGE, shop.at('stick.img'))
  room = await Room.around(await startNodes(1, { base: SERVICES_BASE, isOffline: true }), shop)
  laptop = new Laptop(room.member)
})

test.after(async () => {
  await shop.close()
  await room.close()
})

test('a stick that is pulled too early restarts the PC', async () => {
  const machine = await fromStick('pulled', 'live')
  await machine.expect(/Copying \d+ MiB of the system/)
  await machine.pullStick()
  await machine.expect(/was pulled too early[^]*Restarting/)
})

test('the first PC starts a live cluster', async () => found(await startLive('live-1'), true))

test("the first user runs a notebook's cell from a browser", () => runFirstCell(first))

test("pods are promised only memory that the live PC has, and a notebook's /tmp is part of it", async () => {
  const script = `echo promised $(($(cat /sys/fs/cgroup/kubepods.slice/memory.max) >> 20))
    echo usable $(sh /usr/share/cluster-os/tasks/lib/memory-mb)
    sudo kubectl -n jupyter exec jupyter-ada -- df --block-size MB /tmp`
  const shown = await laptop.run(laptop.ssh(first, script))
  const [, promised, usable] = /promised (\d+)\nusable (\d+)/.exec(shown) ?? assert.fail(shown)
  assert.ok(Number(promised) < Number(usable), shown)
  assert.match(shown, /^tmpfs +25[67]MB .* \/tmp$/m)
})

test('a second PC joins from the same stick', async () => join(await startLive('live-2')))

test('two PCs are installed on blank disks', async () => {
  await stopMachines()
  await Promise.all(['disk-1', 'disk-2'].map(install))
})

test('they start a cluster, and are the same one after a restart', async () => {
  const pcs = [
    ['disk-1', await room.cable()],
    ['disk-2', await room.cable()],
  ] as const
  for (const [name] of pcs) await lighten(name)
  await found(fromDisk(...pcs[0]), false)
  await join(fromDisk(...pcs[1]))
  await stopMachines()
  for (const machine of pcs.map(([name, cable]) => fromDisk(name, cable))) {
    assert.doesNotMatch(await machine.expect(/login:/), /Layout of the keyboard/)
  }
  await untilBothAreUp()
  await untilShown(first, 'srun --immediate=60 --nodes 2 echo ran | xargs', /ran ran/)
})

test.run()
