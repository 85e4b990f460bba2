// Goal: the stick never overwrites data unasked, and refuses a damaged image. Method: QEMU boots
// the stick of `cluster-os usb`. A disk counts as untouched while its file's time is the same.
import assert from 'node:assert/strict'
import { statSync } from 'node:fs'
import { fileMark } from '../../../agent/src/shared/sys/files.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { device, Machine, stopMachines, VM_LIMIT_MS } from './machine.ts'
import { IMAGE, Workshop } from './workshop.ts'

// It costs `make test-cluster` nothing, which leaves this folder out.
const test = labSuite('lab/vm/install', { timeoutMs: VM_LIMIT_MS })

const QUESTION = /type reboot, to restart\./

let shop: Workshop
let stick: string

test.before(async () => {
  shop = await Workshop.open('none')
  stick = await shop.stick(shop.operator.seed('room'))
})
test.after.each(stopMachines)
test.after(() => shop.close())

test('a damaged image is refused before anything is written', async () => {
  const [damaged, disk] = [shop.at('damaged.qcow2'), await shop.blankDisk('blank')]
  const middle = statSync(IMAGE.installer).size + (statSync(IMAGE.image).size >> 1)
  await $`qemu-img create -q -f qcow2 -F raw -b ${stick} ${damaged}`
  await $`qemu-io -c ${`write ${middle} 16`} ${damaged}`
  const before = fileMark(disk)
  const machine = new Machine('damaged', shop.folder, 'uefi', [
    device.stick(damaged),
    device.nvme(disk),
  ])
  assert.match(await machine.expect(QUESTION), /Nothing was written: the image .* is damaged/)
  await machine.pullStick()
  assert.equal(fileMark(disk), before)
})

test('a disk with data is listed and left alone, until its name and ERASE are typed', async () => {
  const disk = await shop.dataDisk('data')
  const before = fileMark(disk)
  const machine = new Machine('data', shop.folder, 'bios', [
    device.stick(stick),
    device.sata(disk, 'DATA-1'),
  ])
  const listed = await machine.expect(QUESTION)
  assert.match(listed, /Nothing was written: no disk is blank/)
  const [, own = ''] = /\/dev\/(\w+): this stick/.exec(listed) ?? []
  const [, name = ''] = /\/dev\/(\w+): has data \(6144 MiB, .*serial DATA-1\)/.exec(listed) ?? []
  machine.type(own)
  assert.match(await machine.expect(QUESTION), /cannot be installed on/)
  machine.type(name)
  await machine.expect(/Type ERASE to confirm/)
  machine.type('yes')
  await machine.expect(QUESTION)
  assert.equal(fileMark(disk), before)
  machine.type(name)
  await machine.expect(/Type ERASE to confirm/)
  machine.type('ERASE')
  await machine.expect(/Verifying the image/)
})

test('a second installation needs ERASE for the first, and removes it', async () => {
  const [old, fresh] = [await shop.blankDisk('old'), await shop.blankDisk('new')]
  await $({ input: 'label: gpt\nname=cluster-os-1234-ABCD\n' })`sfdisk -q ${old}`
  const before = [old, fresh].map(fileMark)
  const devices = [device.stick(stick), device.sata(old, 'OLD-1'), device.nvme(fresh)]
  const machine = new Machine('move', shop.folder, 'bios', devices)
  for (const answer of ['no', 'ERASE']) {
    await machine.expect(QUESTION)
    assert.deepEqual([old, fresh].map(fileMark), before)
    machine.type('nvme0n1')
    await machine.expect(/\/dev\/sd. has Cluster-OS too[^]*Type ERASE to confirm/)
    machine.type(answer)
  }
  assert.match(await machine.expect(QUESTION), /Cluster-OS is installed on \/dev\/nvme0n1/)
  await machine.pullStick()
  assert.equal((await $`wipefs ${old}`).stdout, '')
})

test.run()
