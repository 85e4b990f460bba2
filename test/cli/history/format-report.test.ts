// Goal: only a report that its coordinator signed is shown as signed, and no input crashes the
// viewer. Method: reports as coordinators write them, and a row for each forged or malformed one.
import assert from 'node:assert/strict'
import {
  formatLine,
  formatLines,
  readTold,
  sumOf,
} from '../../../agent/src/cli/history/format-report.ts'
import { signReport } from '../../../agent/src/cluster/reconciler/reports/handlers.ts'
import { readReport, readStored } from '../../../agent/src/cluster/reconciler/reports/parse.ts'
import { runName } from '../../../agent/src/cluster/reconciler/reports/run-id.ts'
import { member } from '../../cluster/identity/cluster.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/history/format-report')

const [COORDINATOR, OTHER] = [member('a'), member('b')]
const AT_MS = Date.UTC(2026, 0, 2, 3, 4, 5)
const RUN = runName('web', COORDINATOR.id, AT_MS)

const BEGIN = {
  kind: 'begin',
  atMs: AT_MS,
  run: RUN,
  role: 'web',
  term: 3,
  coordinator: COORDINATOR.id,
  hostname: 'a',
  config: 1,
}
const event = (fields: object): object => ({ kind: 'event', atMs: AT_MS, host: 'b', ...fields })
const CHANGED = event({ event: 'task', task: 'Do it', status: 'changed' })
const END = { kind: 'end', atMs: AT_MS, exitCode: 0 }

const textOf = (lines: readonly unknown[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('')

function signed(lines: readonly object[], by = COORDINATOR): string {
  const text = textOf(lines)
  return `${text}${signReport(text, by.secret)}\n`
}

const stateOf = (text: string, run = RUN): string => sumOf(readTold(run, text)).state

test('a failure of a task is told once', () => {
  const failed = event({ event: 'task', task: 'Do it', status: 'failed', message: 'x' })
  const settled = { event: 'settled', did: 'ran', changed: 0, unknown: 0, ok: 0 }
  const lines = [failed, event({ ...settled, failure: 'Do it: x' })]
  const other = event({ ...settled, failure: 'it was refused' })
  const { lines: read } = readTold(RUN, signed([BEGIN, ...lines, other, END]))
  assert.deepEqual(formatLines(read).slice(1, 4), [
    '03:04:05 b failed: Do it: x',
    '03:04:05 b has failed',
    '03:04:05 b failed: it was refused',
  ])
})

test('a round is summed up, and each of its lines is told', () => {
  const failure = event({
    event: 'settled',
    did: 'ran',
    changed: 0,
    unknown: 0,
    ok: 1,
    failure: 'x',
  })
  const told = readTold(RUN, signed([BEGIN, CHANGED, failure, END]))
  assert.deepEqual(sumOf(told), {
    run: RUN,
    role: 'web',
    coordinator: 'a',
    term: 3,
    changed: 1,
    failed: ['b'],
    missed: [],
    reasons: [],
    state: 'ended',
  })
  assert.deepEqual(told.lines.map(formatLine), [
    `${RUN}: a coordinates, term 3: web`,
    '03:04:05 b changed: Do it',
    '03:04:05 b failed: x',
    '03:04:05 end, exit code 0',
    '',
  ])
})

/** What somebody shows for the report of a run. */
const FORGED: readonly [string, string][] = [
  ['without a signature', textOf([BEGIN, END])],
  ['signed by another member', signed([BEGIN, END], OTHER)],
  [
    'that another member says to have coordinated',
    signed([{ ...BEGIN, coordinator: OTHER.id }, END], OTHER),
  ],
  ['of another run of the same coordinator', signed([{ ...BEGIN, run: `${RUN}0` }, END])],
  ['with a line more', `${signed([BEGIN, END])}${textOf([CHANGED])}`],
  ['with a line less', signed([BEGIN, CHANGED, END]).replace(textOf([CHANGED]), '')],
]

for (const [what, text] of FORGED) {
  test(`a report ${what} is not shown as signed`, () => {
    assert.equal(stateOf(signed([BEGIN, END])), 'ended')
    assert.equal(stateOf(text), 'ended, NOT SIGNED')
  })
}

test('a report that has no end yet is told as such', () => {
  assert.equal(stateOf(textOf([BEGIN, CHANGED])), 'under way, or broken off')
  assert.equal(stateOf(`${textOf([BEGIN])}{"kind":"end","exi`), 'under way, or broken off')
})

/** Lines that no coordinator writes. */
const VOID: readonly [string, unknown][] = [
  ['null', null],
  ['a list', [CHANGED]],
  ['a moment after all', { ...BEGIN, atMs: 1e300 }],
  ['a moment that is a text', { ...BEGIN, atMs: 'now' }],
  ['a coordinator that is none', { ...BEGIN, coordinator: 'ed25519:x' }],
  ['a host that is an object', event({ event: 'lost', message: 'x', host: { toString: 1 } })],
  ['an event that nobody knows', event({ event: 'constructor' })],
  ['handlers that are no list', event({ event: 'owed', handlers: 'all' })],
  ['a handler that is none', event({ event: 'owed', handlers: [null] })],
  [
    'a pause without an end',
    event({ event: 'settled', did: 'rested', isQuarantined: true, untilMs: 9e15, failure: '' }),
  ],
  ['a failure that is a list', event({ event: 'task', task: 'x', status: 'failed', message: [] })],
]

for (const [what, line] of VOID) {
  test(`of a report this line is left out: ${what}`, () => {
    const read = readReport(textOf([BEGIN, line, END]))
    assert.deepEqual(
      read.map(({ kind }) => kind),
      ['begin', 'end'],
    )
  })
}

test('differences that are none are shown as nothing', () => {
  for (const diff of [null, 'x', [null], [{ before: {}, after: [] }], { length: 3 }]) {
    const line = event({ event: 'task', task: 'x', status: 'changed', diff })
    assert.match(
      readReport(textOf([line]))
        .map(formatLine)
        .join(),
      /^03:04:05 b changed: x\s*$/,
    )
  }
})

test('of what members say to have only names and sizes count', () => {
  const said = [
    '{"run":"a","bytes":5}',
    '{"run":1,"bytes":5}',
    '{"run":"b","bytes":-1}',
    'null',
    '[',
  ]
  assert.deepEqual(readStored(said.join('\n')), [{ run: 'a', bytes: 5 }])
})

test.run()
