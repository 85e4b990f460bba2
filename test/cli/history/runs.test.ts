// Goal: people see from any member what coordinators have done, and no member that keeps a report
// steers their terminal, fills their memory or stands in for what was signed. Method: the gate of
// this member over its socket, which keeps reports, or says what a bad one would.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Call } from '../../../agent/src/cluster/gate/handlers.ts'
import { signReport } from '../../../agent/src/cluster/reconciler/reports/handlers.ts'
import { runName } from '../../../agent/src/cluster/reconciler/reports/run-id.ts'
import { escapeText } from '../../../agent/src/engine/output/escape.ts'
import { serveUnix, type UnixServer } from '../../../agent/src/shared/net/unix.ts'
import { memberAt, openRoom, type Room, type TestGate } from '../../cluster/gate/gates.ts'
import { suite } from '../../harness.ts'
import { type Called, callCli } from '../call.ts'

const test = suite('cli/history/runs')

const { seed, member } = memberAt(91)
const AT_MS = Date.UTC(2026, 0, 2, 3, 4, 5)
const RUN = runName('web', member.id, AT_MS)

let folder: string
let room: Room
let gate: TestGate
let agent: UnixServer
/** What this member's gate answers. */
let list: string
let report: (lane: Call['lane']) => void

const answer = (say: (lane: Call['lane']) => void) => (call: Call) => {
  call.lane.begin({})
  say(call.lane)
  return Promise.resolve()
}

test.before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-runs-'))
  room = await openRoom(91)
  gate = await room.gate(91)
  const { calls } = gate.gate
  calls.add('reports', { for: 'members', answer: answer((lane) => void lane.write(list)) })
  calls.add('reported', { for: 'members', answer: answer((lane) => report(lane)) })
  agent = await serveUnix(join(folder, 'sock'), (line, told) => {
    const { ask } = JSON.parse(line) as { ask: string }
    if (ask === 'config') told.write({ gate: { self: member.id, folder: gate.folder } })
    else told.write({ id: member.id, state: 'alive', isSelf: true })
    told.end()
  })
})

test.after(async () => {
  await agent.close()
  await room.close()
  rmSync(folder, { recursive: true })
})

const textOf = (...events: readonly object[]): string =>
  [
    {
      kind: 'begin',
      run: RUN,
      role: 'web',
      term: 3,
      coordinator: member.id,
      hostname: 'a',
      config: 1,
    },
    ...events.map((event) => ({ kind: 'event', host: 'b', ...event })),
    { kind: 'end', exitCode: 0 },
  ]
    .map((line) => `${JSON.stringify({ atMs: AT_MS, ...line })}\n`)
    .join('')

function keeps(text: string, isSigned = true): void {
  list = `${JSON.stringify({ run: RUN, bytes: text.length })}\n`
  report = (lane) => void lane.write(isSigned ? `${text}${signReport(text, seed)}\n` : text)
}

const runs = (...words: readonly string[]): Promise<Called> =>
  callCli(['runs', ...words, '--socket', join(folder, 'sock')])

test('a round that is still to come hides no other', async () => {
  keeps(textOf(CHANGED))
  const later = [...Array(30).keys()].map((day) =>
    runName('web', member.id, Date.UTC(2199, 0, day)),
  )
  list += later.map((run) => `${JSON.stringify({ run, bytes: 1 })}\n`).join('')
  assert.match((await runs()).stdout, new RegExp(`\n${RUN} +web +a .*\n$`))
})

const CHANGED = { event: 'task', task: 'Do it', status: 'changed' }

test('rounds are listed, and each is shown by its name', async () => {
  keeps(textOf(CHANGED))
  const listed = await runs()
  assert.match(listed.stdout, new RegExp(`\n${RUN} +web +a +3 +1 +- +- +ended +-\n$`))
  const shown = await runs(RUN)
  assert.match(shown.stdout, /\n03:04:05 b changed: Do it\n03:04:05 end, exit code 0\n$/)
  assert.equal(shown.stderr, '')
})

test('a report that its coordinator has not signed is told as such', async () => {
  keeps(textOf(CHANGED), false)
  assert.match((await runs()).stdout, /ended, NOT SIGNED +-\n$/)
  assert.match((await runs(RUN)).stderr, /not signed by its coordinator/)
})

test('words of a member steer no terminal, and are no line of another machine', async () => {
  const words = 'x\u001b[2J\u009b1m\u202e\n03:04:05 c failed: y'
  keeps(textOf({ ...CHANGED, task: words, message: words, host: words }))
  for (const way of [[], ['--json'], [RUN], [RUN, '--json']]) {
    const { stdout, error } = await runs(...way)
    assert.equal(error, undefined)
    assert.equal(escapeText(stdout), stdout)
    assert.doesNotMatch(stdout, /^03:04:05 c/m)
  }
})

/** What a member says instead of a list or a report. */
const SAID: readonly [string, () => void][] = [
  ['what is no list', () => void (list = 'null\n[\n{"run":{},"bytes":1}\n')],
  ['names without end', () => void (list = list.repeat(100_000))],
  ['that it has what it has not', () => void (report = () => undefined)],
  [
    'a report without end',
    () => void (report = (lane) => void lane.write(Buffer.alloc(6 * 2 ** 20, textOf()))),
  ],
]

for (const [what, say] of SAID) {
  test(`a member that says ${what} is passed over`, async () => {
    keeps(textOf())
    say()
    const { stdout, error } = await runs(RUN)
    assert.deepEqual([stdout, (error as { code: string }).code], ['', 'USAGE'])
  })
}

test.run()
