// A stored receipt stands only for a finished play of this package on this machine.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { machineStamp } from '../../../../agent/src/cluster/reconciler/receipts/machine-stamp.ts'
import { StoredReceipts } from '../../../../agent/src/cluster/reconciler/receipts/stored-receipts.ts'
import { finishWrites } from '../../../../agent/src/shared/sys/background-write.ts'
import { displayDevices } from '../../../../agent/src/shared/sys/machine.ts'
import { suite } from '../../../harness.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/receipts/stored-receipts')
const LAST = { inputs: { vars: '1' }, reads: new Set(['members']) }

let folder: string
let clock: ReturnType<typeof handClock>
let stored: StoredReceipts
const open = (stamp = 'same') => new StoredReceipts({ clock, folder, stamp: () => stamp })
const path = (): string => join(folder, 'web', 'receipt.json')

test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-receipts-'))
  mkdirSync(join(folder, 'web'))
  clock = handClock()
  stored = open()
})
test.after.each(() => rmSync(folder, { recursive: true }))

async function afterPowerCut(seconds: number) {
  await clock.pass(1000 * seconds)
  await finishWrites()
  return open().load('web')
}

test("it is written once the play's files are on disk, for root alone and for one stamp", async () => {
  stored.save('web', LAST)
  assert.equal(await afterPowerCut(40), undefined)
  assert.deepEqual(await afterPowerCut(20), LAST)
  assert.equal(statSync(path()).mode & 0o777, 0o600)
  assert.equal(open('another').load('web'), undefined)
  stored.forget('web')
  assert.equal(await afterPowerCut(0), undefined)
})

test('an agent that stops writes it at once', async () => {
  stored.save('web', LAST)
  stored.close()
  assert.deepEqual(await afterPowerCut(0), LAST)
})

test('a play that begins is not overtaken by the receipt of the last', async () => {
  for (const isWriting of [false, true]) {
    stored.save('web', LAST)
    if (isWriting) stored.close()
    stored.hold('web')
    assert.equal(await afterPowerCut(120), undefined)
  }
})

test('a damaged file, or one of another version, is no receipt', () => {
  const good = { version: 1, stamp: 'same', inputs: {}, reads: [] }
  const changes = [{ version: 2 }, { inputs: null }, { inputs: { a: 1 } }, { reads: 'a' }]
  for (const text of ['', 'null', ...changes.map((each) => JSON.stringify({ ...good, ...each }))]) {
    writeFileSync(path(), text)
    assert.equal(stored.load('web'), undefined, text)
  }
})

test('the same package has another stamp when it is installed again', () => {
  const install = (): number => {
    writeFileSync(path(), 'program')
    utimesSync(path(), 1, 1)
    return statSync(path()).ctimeMs
  }
  const firstMs = install()
  const running = machineStamp(path())
  const stamp = running()
  assert.equal(machineStamp(path())(), stamp)
  while (install() === firstMs);
  assert.notEqual(machineStamp(path())(), stamp)
  assert.equal(running(), stamp)
})

test('a graphics card counts without its driver, and other PCI devices do not', () => {
  const files = {
    'bus/pci/devices/01:00.0/class': '0x030200',
    'bus/pci/devices/01:00.0/modalias': 'nvidia',
    'bus/pci/devices/02:00.0/class': '0x020000',
    'class/drm/renderD128/device/uevent': 'amd',
  }
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  assert.deepEqual(displayDevices(folder), ['01:00.0 nvidia', 'renderD128 amd'])
})

test.run()
