// Goal: a machine is described correctly. Method: compare with the output of its own programs, and
// of NVIDIA's for GPUs.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  diskLeft,
  memoryBytes,
  memoryLeft,
  nvidiaMemory,
  processor,
} from '../../../agent/src/shared/sys/machine.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/sys/machine')

test('the memory of each NVIDIA GPU is found by its PCI address', () => {
  const said = '00000000:3B:00.0, 81559\n00000000:AF:00.0, 143771\n'
  const expected = [
    ['3b:00.0', 81_559 * 2 ** 20],
    ['af:00.0', 143_771 * 2 ** 20],
  ]
  assert.deepEqual([...nvidiaMemory(said)], expected)
})

test('a driver that knows none, or fails, tells of none', () => {
  for (const said of ['', 'No devices were found\n', '00000000:3B:00.0, [N/A]\n']) {
    assert.equal(nvidiaMemory(said).size, 0, said)
  }
})

/** What programs that people use say of this machine. */
const said = (command: string): number =>
  Number(execFileSync('sh', ['-c', command], { encoding: 'utf8' }))

test('a machine is what its own programs say', () => {
  assert.equal(processor().cores, said('nproc --all'))
  const memory = said("awk '/^MemTotal/ { print $2 * 1024 }' /proc/meminfo")
  assert.ok(Math.abs(memoryBytes() - memory) < memory / 100)
  const [free = -1, all = memory] = ['MemAvailable', 'MemTotal'].map((name) =>
    said(`awk '/^${name}/ { print $2 }' /proc/meminfo`),
  )
  assert.ok(Math.abs((memoryLeft() ?? -1) - free / all) < 0.1, `${memoryLeft()}`)
  const room = said("df --output=avail,size / | awk 'NR == 2 { print $1 / $2 }'")
  assert.ok(Math.abs((diskLeft('/') ?? -1) - room) < 0.1, `${diskLeft('/')}`)
  assert.equal(diskLeft('/no/such/disk'), undefined)
})

test.run()
