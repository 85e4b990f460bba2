// Goal: a machine's details follow changes after the agent has started. Method: fake hardware and a
// manual clock.
import assert from 'node:assert/strict'
import { HealthMonitor } from '../../../agent/src/cluster/node/health.ts'
import { readDetails } from '../../../agent/src/cluster/node/parse-details.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/node/health')

test('a link that comes up after the start is reported within a minute', () => {
  let nowMs = 1000
  let speeds: Readonly<Record<string, number>> = {}
  const clock = { now: () => nowMs, wall: () => 0, after: () => () => undefined }
  const processor = { model: 'a CPU', cores: 4 }
  const vitals = new HealthMonitor(clock, { rack: 'a1' }, () => {
    return { processor, memoryBytes: 1, gpus: [], disks: [], speeds }
  })
  const told = () => readDetails(vitals.measure(false).details)
  assert.deepEqual({ ...told()?.network }, {})
  speeds = { eth0: 1000 }
  nowMs += 60_000
  assert.deepEqual({ ...told()?.network }, speeds)
  assert.deepEqual({ ...told()?.labels }, { rack: 'a1' })
})

test.run()
