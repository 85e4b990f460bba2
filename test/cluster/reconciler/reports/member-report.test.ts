// Goal: the coordinator receives a run's changed, failed and unknown tasks, within size limits, and
// the node records the files and units that tasks named. Method: events as the engine reports them.
import assert from 'node:assert/strict'
import {
  type ApplyEvent,
  ApplyReport,
} from '../../../../agent/src/cluster/reconciler/reports/member-report.ts'
import type { Status } from '../../../../agent/src/engine/playbook/steps.ts'
import type { RunEvent, TaskInfo } from '../../../../agent/src/engine/run/events/events.ts'
import { dictOf } from '../../../../agent/src/engine/run/events/result.ts'
import { Secrets } from '../../../../agent/src/engine/vault/redaction.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/reconciler/reports/member-report')

const info = (action: string, name = 'Do it'): TaskInfo => ({
  id: 't',
  name,
  action,
  at: { file: 'site.yml', line: 1, column: 1 },
  isHandler: false,
})

interface Fields {
  readonly status: Status
  readonly result?: Record<string, unknown>
  readonly ignored?: boolean
  readonly rescued?: boolean
}

/** A result of a task of this action. */
function task(action: string, fields: Fields): RunEvent[] {
  const { status, result = {}, ignored = false, rescued = false } = fields
  return [
    {
      kind: 'result',
      task: info(action),
      host: 'a',
      status,
      result: { status, value: dictOf(result), diffs: [], isIgnored: ignored, isNoLog: false },
      notify: [],
      isRescued: rescued,
      isRestored: false,
      durationMs: 1,
      atMs: 0,
    },
  ]
}

function told(lines: readonly RunEvent[], isCheck = false, secrets = new Secrets()) {
  const events: ApplyEvent[] = []
  const report = new ApplyReport(isCheck, secrets, (event) => void events.push(event))
  for (const line of lines) report.take(line)
  return { events, report }
}

test('what changes is told, and what is as it should be is counted', () => {
  const change = task('file', { status: 'changed', result: { diff: [{ before: 'a' }] } })
  const { events, report } = told([...change, ...task('ping', { status: 'ok' })])
  assert.deepEqual(events, [
    { event: 'task', task: 'Do it', id: 't', status: 'changed', diff: [{ before: 'a' }] },
  ])
  assert.deepEqual(report.tally, { changed: 1, unknown: 0, ok: 1 })
})

test('of a look it is told what would change', () => {
  const { events } = told(task('file', { status: 'changed' }), true)
  assert.deepEqual(events, [{ event: 'task', task: 'Do it', id: 't', status: 'would change' }])
})

test('of what a look cannot know it is told why', () => {
  const result = { unknown: 'its command was not run', stdout: '' }
  const [event] = told(task('command', { status: 'unknown', result }), true).events
  assert.ok(event?.event === 'task')
  assert.equal(event.message, 'its command was not run')
})

const failed = (msg: string, more = {}) =>
  task('command', { status: 'failed', result: { msg }, ...more })

test('the first task that failed is the failure; one that was ignored or rescued is none', () => {
  const spared = [...failed('a', { ignored: true }), ...failed('b', { rescued: true })]
  assert.equal(told(spared).report.tally.failure, undefined)
  const { report } = told([...spared, ...failed('c'), ...failed('d')])
  assert.equal(report.tally.failure, 'Do it: c')
})

test('long words and differences are cut, and stay on the member', () => {
  const result = { msg: 'x'.repeat(9000), diff: [{ before: 'y'.repeat(30_000) }] }
  const [event] = told(task('command', { status: 'failed', result })).events
  assert.ok(event?.event === 'task')
  assert.deepEqual([event.message?.length, event.diff], [2000, undefined])
})

test('keys, passwords and tokens stay on the machine, also where nobody thought of no_log', () => {
  const secrets = 'PrivateKey = abcd\n-----BEGIN PRIVATE KEY-----\nabcd\n'
  const result = { diff: [{ before: '', after: secrets }] }
  const lines = [...task('copy', { status: 'changed', result }), ...failed('--token abcd')]
  const { events, report } = told(lines)
  assert.equal(events.length, 2)
  assert.doesNotMatch(JSON.stringify([events, report.tally]), /abcd/)
})

test('a secret of the role is hidden in names, messages and diffs, also where a message is cut', () => {
  const secrets = new Secrets()
  for (const secret of ['open "sesame"', '12345678']) secrets.add(secret)
  const lines = [
    ...task('copy', { status: 'changed', result: { diff: [{ after: 'open "sesame"' }] } }),
    ...task('fail', { status: 'failed', result: { msg: { 'open "sesame"': 12_345_678 } } }),
    ...failed(`${'x'.repeat(1990)}open "sesame"`),
    {
      kind: 'again',
      task: info('command', 'Say open "sesame"'),
      host: 'a',
      isCommand: true,
    } as const,
  ]
  const { events, report } = told(lines, false, secrets)
  assert.equal(events.length, 4)
  assert.doesNotMatch(JSON.stringify([events, report.tally]), /open|1234/)
})

test('files and units that tasks have named are remembered, and nothing that is no name', () => {
  const lines = [
    ...task('ansible.builtin.copy', { status: 'ok', result: { dest: '/etc/a' } }),
    ...task('file', { status: 'ok', result: { results: [{ path: '/etc/b' }, { path: 'c' }] } }),
    ...task('copy', { status: 'ok', result: { dest: '/etc/d\n/etc/shadow' } }),
    ...task('systemd', { status: 'ok', result: { name: 'web.service' } }),
    ...task('service', { status: 'ok', result: { name: '--help me' } }),
    ...task('user', { status: 'ok', result: { name: 'ada' } }),
    ...task('file', { status: 'skipped', result: { path: '/etc/e' } }),
  ]
  assert.deepEqual(told(lines).report.things, {
    files: ['/etc/a', '/etc/b'],
    units: ['web.service'],
  })
})

test('what an earlier run has left is told on', () => {
  const lines: RunEvent[] = [
    { kind: 'owed', host: 'a', handlers: ['restart'] },
    { kind: 'again', task: info('command'), host: 'a', isCommand: true },
  ]
  assert.deepEqual(told(lines).events, [
    { event: 'owed', handlers: ['restart'] },
    { event: 'again', task: 'Do it', id: 't', command: true },
  ])
})

test.run()
