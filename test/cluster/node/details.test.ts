// Goal: a machine reports a shortage, and the flag does not flap. Method: hand-written
// measurements.
import assert from 'node:assert/strict'
import { healthOf, type Measured } from '../../../agent/src/cluster/node/details.ts'
import type { Health } from '../../../agent/src/cluster/protocol/record.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/node/details')

const WELL: Measured = {
  loadPerCore: 0.1,
  memoryLeft: 0.5,
  diskLeft: 0.5,
  failedUnits: 0,
  isClockOff: false,
  isTilted: false,
}

const flags = (health: Health): string[] =>
  Object.entries(health).flatMap(([name, isSo]) => (isSo ? [name] : []))

/**
 * Each flag, a measurement that sets it, and one between the thresholds that leaves it as it is.
 */
const WORSE: readonly [keyof Health, Partial<Measured>, Partial<Measured>?][] = [
  ['isLoaded', { loadPerCore: 1.6 }, { loadPerCore: 1.2 }],
  ['isShortOfMemory', { memoryLeft: 0.04 }, { memoryLeft: 0.07 }],
  ['isShortOfDisk', { diskLeft: 0.04 }, { diskLeft: 0.06 }],
  ['hasFailedUnits', { failedUnits: 1 }],
  ['isClockOff', { isClockOff: true }],
  ['isUnhealthy', { isTilted: true }],
]

for (const [flag, bad, between] of WORSE) {
  test(`${flag} is the only flag set while its condition holds`, () => {
    const before = healthOf({ ...WELL, ...bad }, undefined)
    assert.deepEqual(flags(before), [flag])
    assert.deepEqual(flags(healthOf(WELL, before)), [])
    if (between === undefined) return
    assert.deepEqual(flags(healthOf({ ...WELL, ...between }, before)), [flag])
    assert.deepEqual(flags(healthOf({ ...WELL, ...between }, undefined)), [])
  })
}

test('a value that cannot be measured counts as healthy', () => {
  const unknown = { ...WELL, memoryLeft: undefined, diskLeft: undefined }
  assert.deepEqual(flags(healthOf(unknown, undefined)), [])
})

test.run()
