// `recheck_on`: when `ready` and `publish` run again.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RoleWork } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { Probe } from '../../../agent/src/cluster/rollout/readiness.ts'
import { stampOf } from '../../../agent/src/cluster/rollout/recheck.ts'
import { PublishedValues } from '../../../agent/src/cluster/rollout/values.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-recheck-'))
process.on('exit', () => rmSync(folder, { recursive: true }))
const test = suite('cluster/rollout/recheck')

/** Returns how often each program has run after some more minutes. */
async function start(recheckOn: string[] | undefined, node = { reports: '', printed: '{}' }) {
  const work = { role: 'web', service: { publish: '/publish', recheckOn } } as unknown as RoleWork
  const clock = handClock()
  const runs = { ready: 0, publish: 0 }
  const stamp = () => stampOf(work, node.reports)
  const ready = async () => void runs.ready++
  new Probe(clock, ready, () => undefined, stamp).start()
  new PublishedValues({
    clock,
    stamp,
    file: join(folder, 'values'),
    self: 'a',
    run: async () => {
      runs.publish++
      return node.printed || Promise.reject(new Error('exit code 1'))
    },
    isConverging: () => false,
    onChange: () => undefined,
  }).watch([work])
  await clock.pass(0)
  return async (minutes: number) => {
    for (let left = minutes; left > 0; left--) await clock.pass(60_000)
    return [runs.ready, runs.publish]
  }
}

test('without the key, or with a path that cannot be read, both run once a minute', async () => {
  for (const names of [undefined, [`/${'x'.repeat(300)}`]]) {
    assert.deepEqual(await (await start(names))(3), [4, 4])
  }
})

test('they run after a change of a path or of any role on the node, and after 15 minutes', async () => {
  const [path, node] = [join(folder, 'link'), { reports: '', printed: '{}' }]
  const after = await start([path, 'no-such.service'], node)
  assert.deepEqual(await after(14), [1, 1])
  assert.deepEqual(await after(1), [2, 2])
  symlinkSync('nowhere', path)
  assert.deepEqual(await after(5), [3, 3])
  node.reports = 'another role has failed'
  assert.deepEqual(await after(5), [4, 4])
})

test('a program that fails is tried again without a change', async () => {
  assert.deepEqual(await (await start([], { reports: '', printed: '' }))(3), [1, 4])
})

test('a `ready` that fails for 15 s is an outage only if it has succeeded before', async () => {
  const clock = handClock()
  let failure: string | undefined = 'no answer'
  const probe = new Probe(
    clock,
    async () => failure,
    () => undefined,
  )
  const isOutageAfter = async (seconds: number) => {
    probe.start()
    for (let left = seconds; left > 0; left--) await clock.pass(1000)
    return probe.readiness.isOutage === true
  }
  assert.equal(await isOutageAfter(60), false)
  failure = undefined
  assert.equal(await isOutageAfter(1), false)
  failure = 'no answer'
  assert.equal(await isOutageAfter(10), false)
  assert.equal(await isOutageAfter(30), true)
})

test.run()
