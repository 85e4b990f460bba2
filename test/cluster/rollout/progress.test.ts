// Which applied roles a node probes.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RoleWork } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { NodeProgress } from '../../../agent/src/cluster/rollout/progress.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'
import { written } from '../slow-disk.ts'

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-progress-'))
process.on('exit', () => rmSync(folder, { recursive: true }))
const test = suite('cluster/rollout/progress')

const progressOf = (clock: ReturnType<typeof handClock>) =>
  new NodeProgress({
    clock,
    file: join(folder, 'progress.json'),
    probe: async () => undefined,
    onChange: () => undefined,
    onRun: () => undefined,
  })

test('after an upgrade a built-in role is probed before it is applied again, and a new bundle is not', async () => {
  const clock = handClock()
  const progress = progressOf(clock)
  const builtIn = { role: 'queue', version: 'new', service: { ready: '/ready' } } as RoleWork
  const works = [builtIn, { ...builtIn, role: 'web', bundle: 'abc' }]
  for (const { role } of works) progress.take(role, { version: 'old', state: 'ok' })
  progress.watch(works)
  await clock.pass(0)
  assert.deepEqual(
    works.map((work) => progress.report(work.role, work).isReady),
    [true, undefined],
  )
})

test('a run that the installation has broken does not hold up an upgrade, and a later failure does', async () => {
  const clock = handClock()
  const work = { role: 'files', version: 'new', service: { ready: '/ready' } } as RoleWork
  const old = progressOf(clock)
  old.take('files', { version: 'old', state: 'ok' })
  old.take('files', { version: 'old', state: 'failed', message: 'no such file' })
  await written()
  const progress = progressOf(clock)
  progress.dropInterruptedRuns([work])
  progress.watch([work])
  await clock.pass(0)
  assert.deepEqual(progress.report('files', work), { version: 'old', state: 'ok', isReady: true })
  progress.take('files', { version: 'newer', state: 'failed' })
  progress.dropInterruptedRuns([work])
  assert.equal(progress.report('files', work).state, 'failed')
})

test('an applied role is not ready before its controller answers, or while its files are unknown', () => {
  const progress = progressOf(handClock())
  progress.take('db', { version: 'new', state: 'ok' })
  for (const work of [{ role: 'db', service: { controller: '/run' } } as RoleWork, undefined]) {
    assert.deepEqual(progress.report('db', work), { version: 'new', state: 'ok' })
  }
})

test('a failed role says so while its retry runs', () => {
  const progress = progressOf(handClock())
  const messages = (['failed', 'applying', 'failed'] as const).map((state) => {
    progress.take('web', { version: 'new', state, message: 'no archive' })
    return progress.report('web', undefined).message
  })
  assert.deepEqual(messages, ['no archive', 'trying again now, after: no archive', 'no archive'])
})

test.run()
