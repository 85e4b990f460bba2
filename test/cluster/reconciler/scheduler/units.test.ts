// A round's unit, here a shell script, reports its result.
import assert from 'node:assert/strict'
import { SystemdRoles } from '../../../../agent/src/cluster/reconciler/scheduler/units.ts'
import { suite } from '../../../harness.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/scheduler/units')

test('a round is over as its unit says', async () => {
  for (const [end, code] of Object.entries({ done: 0, off: 75, failed: 4 })) {
    const done: string[] = []
    const roles = new SystemdRoles({
      clock: handClock(),
      command: (_, words) => {
        done.push(words.join(' '))
        return ['sh', '-c', `exit ${code}`]
      },
      stop: async (unit) => void done.push(`stop ${unit}`),
    })
    assert.equal(await roles.run('web', true), end)
    assert.deepEqual(done, ['coordinate web --pressing'])
  }
})

test.run()
