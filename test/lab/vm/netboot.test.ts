// Machines boot the installer from a member, beside a DHCP server that knows nothing of it.
import assert from 'node:assert/strict'
import { fileMark } from '../../../agent/src/shared/sys/files.ts'
import type { Machine as Listed } from '../../../tasks/netboot/commands/machines.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { untilThere } from '../wait.ts'
import { joinedGuest } from './guest.ts'
import { device, type Firmware, Machine, stopMachines, VM_LIMIT_MS } from './machine.ts'
import { Room } from './room.ts'
import { IMAGE, Workshop } from './workshop.ts'

const test = labSuite('lab/vm/netboot', { timeoutMs: VM_LIMIT_MS })

const FINGERPRINT = /Fingerprint: (\S{19})\s.*as usual/s

let shop: Workshop
let room: Room

async function operate(...words: string[]): Promise<string> {
  const ran = await shop.operate([...words, ...room.via]).nothrow()
  if (ran.exitCode !== 0) throw new Error(`${words.join(' ')}: ${ran.stdout}${ran.stderr}`)
  return ran.stdout
}

async function stateOf(fingerprint: string): Promise<string | undefined> {
  const all = JSON.parse(await operate('netboot', 'list', '--json')) as Listed[]
  return all.find((each) => each.fingerprint === fingerprint)?.state
}

/** Gives a function that switches the machine on. */
async function machineWith(name: string, firmware: Firmware, disk: string): Promise<() => Machine> {
  const socket = await room.socket()
  let boots = 0
  return () => {
    const cable = device.bootCable(...socket, firmware, shop.at(`${name}-${++boots}.pcap`))
    return new Machine(`netboot-${name}-${boots}`, shop.folder, firmware, [
      cable,
      device.nvme(disk),
    ])
  }
}

async function waiting(machine: Machine): Promise<string> {
  const [, fingerprint = ''] = FINGERPRINT.exec(await machine.expect(FINGERPRINT)) ?? []
  await untilThere(room.member, `ls /run/cluster-os-netboot/machines/${fingerprint}`)
  assert.equal(await stateOf(fingerprint), 'waiting')
  return fingerprint
}

test.before(async () => {
  shop = await Workshop.open('none')
  await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
  room = await Room.open(shop)
  await operate('config', 'enable', 'netboot')
  assert.match(await operate('netboot', 'start', IMAGE.image), /node1 serves the installer/)
})
test.after.each(stopMachines)
test.after(async () => {
  await room.close()
  await shop.close()
})

test('a machine that is not accepted keeps its disk, and one with data is not accepted', async () => {
  const disk = await shop.dataDisk('laptop')
  const before = fileMark(disk)
  const machine = (await machineWith('laptop', 'bios', disk))()
  const fingerprint = await waiting(machine)
  assert.match(await operate('netboot', 'list'), /nvme0n1: has data/)
  await assert.rejects(operate('netboot', 'accept', fingerprint), /has no blank disk/)
  assert.match(await operate('netboot', 'accept', '--all'), /no machine with a blank disk/)
  assert.match((await room.member.sh('cluster-os sleep')).stdout, /netboot blocks a shutdown/)
  machine.type('reboot')
  await machine.expect(/Restarting/)
  assert.equal(await stateOf(fingerprint), 'skipped')
  assert.equal(fileMark(disk), before)
})

for (const firmware of ['secure', 'bios'] as const) {
  test(`${firmware}: a blank machine waits, is accepted and joins, and no secret is sent`, async () => {
    const disk = shop.at(firmware)
    await $`truncate --size 8G ${disk}`
    const [before, switchOn] = [fileMark(disk), await machineWith(firmware, firmware, disk)]
    const installer = switchOn()
    const fingerprint = await waiting(installer)
    assert.equal(fileMark(disk), before)
    await operate('netboot', 'accept', fingerprint, '--ssh-key', shop.at('key.pub'))
    await installer.expect(/Cluster-OS is installed on.*Restarting/s)
    await installer.stop()
    assert.equal(await stateOf(fingerprint), 'installed')
    const start = Number((await $`partx -g -o START --nr 1 ${disk}`).stdout) * 512
    const seed = await $`debugfs -R ${'cat /etc/cluster-os/seed.yml'} ${`${disk}?offset=${start}`}`
    const secrets = seed.stdout.match(/[\w+/=-]{40,}/g) ?? []
    assert.ok(secrets.length >= 3, 'the seed is on the disk')
    const capture = shop.at(`${firmware}-1.pcap`)
    await $`grep -qaF 'cluster-os sealed seed 1' ${capture}`
    const patterns = shop.put('secrets', secrets.map((each) => each.slice(-24)).join('\n'))
    assert.equal((await $({ nothrow: true })`grep -qaFf ${patterns} ${capture}`).exitCode, 1)
    await $`rm ${capture}`
    // It still tries the network first.
    const guest = await joinedGuest(switchOn(), room.member, shop)
    assert.match(await guest.read('ls /var/lib/cluster-os-image/packed'), /role\.jupyter\.env/)
    assert.match(
      await operate('seed', 'list'),
      new RegExp(`net-${fingerprint}: .*machines: 1$`, 'm'),
    )
  })
}

test('it stops by itself when the time is up', async () => {
  assert.doesNotMatch(await operate('netboot', 'start', IMAGE.image, '--for', '10s'), /copying/)
  await untilThere(room.member, '! systemctl is-active cluster-os-netboot')
  await assert.rejects(operate('netboot', 'list'), /does not serve the installer/)
  assert.equal(await room.member.read('ss -Hlnu sport 67 or sport 69 or sport 4011'), '')
})

test.run()
