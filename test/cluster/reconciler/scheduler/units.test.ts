// Goal: who may be elected soon has its round started ahead, and that one goes on only when it is.
// Method: units of a shell script each, and a clock that is moved by hand.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SystemdRoles } from '../../../../agent/src/cluster/reconciler/scheduler/units.ts'
import { suite } from '../../../harness.ts'
import { type HandClock, handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/scheduler/units')

let clock: HandClock
let done: string[]
let script: string
let stopped: () => Promise<void>
let roles: SystemdRoles

test.before.each(() => {
  clock = handClock()
  done = []
  script = 'exit 0'
  stopped = () => Promise.resolve()
  roles = new SystemdRoles({
    clock,
    command: (_, words) => {
      done.push(words.join(' '))
      return ['sh', '-c', script]
    },
    stop: (unit) => {
      done.push(`stop ${unit}`)
      return stopped()
    },
  })
})

test('a round is over as its unit says', async () => {
  const ends: string[] = []
  for (const code of [0, 75, 4]) {
    script = `exit ${code}`
    ends.push(await roles.run('web', false))
  }
  assert.deepEqual(ends, ['done', 'off', 'failed'])
  assert.deepEqual(done.slice(0, 2), ['stop cluster-os-role-web', 'coordinate web'])
})

test('what was prepared goes on as the round once there is one', async () => {
  roles.prepare('web')
  roles.prepare('web')
  const turn = roles.turn('web')
  const end = roles.run('web', false)
  assert.equal(await turn, true)
  assert.equal(await end, 'done')
  assert.deepEqual(done, ['coordinate web --prepared'])
})

test('it is told to end where another was elected', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'roleunits-'))
  // It ends when it hears so, and not before.
  script = `while test -e ${folder}; do sleep 0.01; done`
  roles.prepare('web')
  const turn = roles.turn('web')
  void clock.pass(6000)
  assert.equal(await turn, false)
  rmSync(folder, { recursive: true })
  assert.equal(await roles.turn('db'), false)
  // One that is elected later has a round of its own.
  await roles.run('web', false)
  assert.deepEqual(done.slice(1), ['stop cluster-os-role-web', 'coordinate web'])
})

test('a round that a person presses for begins anew', async () => {
  roles.prepare('web')
  await roles.run('web', true)
  assert.deepEqual(done.slice(1), ['stop cluster-os-role-web', 'coordinate web --pressing'])
})

test('what is prepared begins once the stop of the one before is through', async () => {
  const stop = Promise.withResolvers<void>()
  stopped = () => stop.promise
  void roles.stop('web')
  roles.prepare('web')
  const end = roles.run('web', false)
  await new Promise(setImmediate)
  assert.deepEqual(done, ['stop cluster-os-role-web'])
  stop.resolve()
  assert.equal(await end, 'done')
})

test('one that was prepared and has ended leaves room for the next', async () => {
  script = 'exit 4'
  roles.prepare('web')
  assert.equal(await roles.run('web', false), 'failed')
  script = 'exit 0'
  assert.equal(await roles.run('web', false), 'done')
  assert.deepEqual(done.slice(1), ['stop cluster-os-role-web', 'coordinate web'])
})

test.run()
