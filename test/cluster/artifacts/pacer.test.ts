// A transfer leaves half of the machine's CPU to its plays. Method: a manual clock, and slices that
// each take 25 ms of one core.
import assert from 'node:assert/strict'
import { Pacer } from '../../../agent/src/cluster/artifacts/pacer.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'

const test = suite('cluster/artifacts/pacer')

/** Returns the pauses that the pacer asks for. */
async function pausesOf(cores: number, slicesMs: readonly number[], idleMs = 0): Promise<number[]> {
  const clock = handClock()
  const pauses: number[] = []
  let usedMs = 0
  const after = (delayMs: number, callback: () => void): (() => void) => {
    pauses.push(delayMs)
    void clock.pass(delayMs).then(callback)
    return () => undefined
  }
  const pacer = new Pacer({ ...clock, after }, { cores: () => cores, usedMs: () => usedMs })
  await clock.pass(idleMs)
  for (const sliceMs of slicesMs) {
    usedMs += sliceMs
    await clock.pass(sliceMs)
    await pacer.rest()
  }
  return pauses
}

test('on one core it pauses as long as it has worked, and on two it never does', async () => {
  assert.deepEqual(await pausesOf(1, [25, 25, 25]), [25, 25, 25])
  assert.deepEqual(await pausesOf(2, [25, 25, 25]), [])
})

test('idle time before a transfer is no credit for it', async () => {
  assert.deepEqual(await pausesOf(1, [25, 25, 25], 3_600_000), [25, 25])
})

test('short pauses are joined, and a long one is split', async () => {
  assert.deepEqual(await pausesOf(1, [4, 4, 4]), [12])
  assert.deepEqual(await pausesOf(1, [2500, 0, 0, 0]), [1000, 1000, 500])
})

test.run()
