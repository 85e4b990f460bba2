import assert from 'node:assert/strict'
import { MAX_VISITS, Overload } from '../../../agent/src/cluster/node/overload.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'

const test = suite('cluster/node/overload')

test('late replies and lost leases lower the limit on visits, and it recovers in steps', async () => {
  const clock = handClock()
  let slowness = 1
  const overload = new Overload(clock, () => slowness)
  assert.equal(overload.maxVisits(), MAX_VISITS)
  slowness = 2
  assert.equal(overload.maxVisits(), 2)
  slowness = 1
  await clock.pass(30_000)
  assert.equal(overload.maxVisits(), 5)
  overload.leaseLost('users')
  assert.equal(overload.maxVisits(), 2)
  await clock.pass(600_000)
  assert.equal(overload.maxVisits(), MAX_VISITS)
})

test('only a lease that follows a recent loss of the same role is on probation', async () => {
  const clock = handClock()
  const overload = new Overload(clock, () => 1)
  overload.leaseLost('users')
  overload.leaseLost('mesh')
  assert.equal(overload.leaseWon('slurm'), 0)
  const probationMs = overload.leaseWon('users')
  assert.deepEqual(
    [overload.isOnProbation('users'), overload.isOnProbation('slurm')],
    [true, false],
  )
  await clock.pass(probationMs)
  assert.equal(overload.isOnProbation('users'), false)
  await clock.pass(60_000)
  assert.equal(overload.leaseWon('mesh'), 0)
})

test('slow passes over the members become rare, and fast ones frequent again', () => {
  const overload = new Overload(handClock(), () => 1)
  const delayMs = (tookMs: number, members: number) =>
    Array.from({ length: 80 }, () => Math.round(overload.delayAfterPass(tookMs, members))).at(-1)
  const delays = [delayMs(200, 30), delayMs(9000, 30), delayMs(5, 30), delayMs(5, 3)]
  assert.deepEqual(delays, [6000, 10_000, 450, 50])
})

test.run()
