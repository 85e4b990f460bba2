// Ansible's own integration targets, run by ansible-core and by us. Each task ends alike in both,
// or the manual says why not. test/engine/targets has the method.
import assert from 'node:assert/strict'
import { removeStale } from '../../lab/containers.ts'
import { ensureDaemon } from '../../lab/daemon.ts'
import { compare, problemsOf } from '../engine/targets/compare.ts'
import { runByAnsible, runByUs } from '../engine/targets/run.ts'
import { ensureSource, type Source } from '../engine/targets/source.ts'
import { TARGETS } from '../engine/targets/targets.ts'
import { suite } from '../harness.ts'

// No lab suite: each target has containers of its own, so one failure does not affect the next.
const test = suite('lab/ansible-targets', { timeoutMs: 3_600_000, campaign: true })

let source: Source

test.before(async () => {
  await ensureDaemon()
  await removeStale()
  source = await ensureSource()
})

for (const target of TARGETS) {
  test(`the target ${target} ends as with ansible-core`, async () => {
    const runs = await Promise.all([runByAnsible(source, target), runByUs(source, target)])
    const comparison = compare(target, ...runs)
    assert.deepEqual(problemsOf(comparison), [])
    assert.ok(comparison.tasks > 0, `ansible-core ran no task; see ${runs[0]}`)
  })
}

test.run()
