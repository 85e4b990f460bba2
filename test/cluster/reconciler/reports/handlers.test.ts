// Goal: a report is stored as its coordinator wrote it, and any member can read it. No member can
// forge or hide another's report, or fill the disk. Method: connections to a gate's socket, as
// relays open them.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Mux } from '../../../../agent/src/cluster/gate/mux.ts'
import type { GateStream, Head } from '../../../../agent/src/cluster/gate/stream.ts'
import { shortOf } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import {
  answerReports,
  isSignedReport,
  signReport,
} from '../../../../agent/src/cluster/reconciler/reports/handlers.ts'
import { isRunOf, runName } from '../../../../agent/src/cluster/reconciler/reports/run-id.ts'
import { ReportFiles } from '../../../../agent/src/cluster/reconciler/reports/store.ts'
import { systemClock } from '../../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../../harness.ts'
import { memberAt, openRoom, type Room, type TestGate, wireTo } from '../../gate/gates.ts'

const test = suite('cluster/reconciler/reports/handlers')

const [MEMBER, OTHER] = [memberAt(82), memberAt(83)]
const AT_MS = Date.UTC(2026, 0, 2, 3, 4, 5)
const MIB = 2 ** 20

let room: Room
let gate: TestGate
let member: Mux
let other: Mux
let folder: string
let files: ReportFiles

test.before(async () => {
  room = await openRoom(81, 82, 83)
  gate = await room.gate(81)
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-reports-'))
  answerReports(gate.gate.calls, {
    get files() {
      return files
    },
    clock: systemClock,
  })
  ;[member, other] = [await wireTo(gate, MEMBER.member.id), await wireTo(gate, OTHER.member.id)]
})

test.after(async () => {
  for (const wire of [member, other]) wire.close()
  await room.close()
  rmSync(folder, { recursive: true })
})

test.before.each(() => {
  for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true })
  files = new ReportFiles(folder, systemClock)
})

const nameBy = ({ member: { id } } = MEMBER, atMs = AT_MS): string => runName('web', id, atMs)

async function read(lane: GateStream): Promise<string> {
  let text = ''
  for await (const chunk of lane) text += String(chunk)
  return text
}

/** Returns the reason if the report is not stored. */
async function put(wire: Mux, run: unknown, text: string | Buffer = 'a\n'): Promise<string> {
  const lane = wire.open({ kind: 'report', run })
  lane.end(text)
  try {
    await lane.answer
    await read(lane)
    return 'kept'
  } catch (error) {
    return (error as { reason: string }).reason
  }
}

const ask = (wire: Mux, question: Head): Promise<string> => read(wire.open(question).end())

async function listed(wire = other): Promise<string[]> {
  const text = await ask(wire, { kind: 'reports' })
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line).run as string]))
}

/** Its file as if it had come that long ago. */
function age(owner: string, run: string, bytes: number, days: number): void {
  const own = join(folder, shortOf(owner))
  mkdirSync(own, { recursive: true })
  writeFileSync(join(own, `${run}.jsonl`), Buffer.alloc(bytes))
  const seconds = Date.now() / 1000 - days * 86_400
  utimesSync(join(own, `${run}.jsonl`), seconds, seconds)
  // As after a start.
  files = new ReportFiles(folder, systemClock)
}

test('a report that one member has brought another finds, whole or from where it is wanted', async () => {
  const run = nameBy()
  assert.match(run, /^20260102-030405-web-[0-9a-f]{16}$/)
  assert.equal(await put(member, run, 'one\ntwo\n'), 'kept')
  assert.deepEqual(await listed(), [run])
  assert.equal(await ask(other, { kind: 'reported', run }), 'one\ntwo\n')
  assert.equal(await ask(other, { kind: 'reported', run, from: 4 }), 'two\n')
  assert.equal(await ask(other, { kind: 'reported', run, from: 'x' }), 'one\ntwo\n')
  assert.equal(await ask(other, { kind: 'reported', run, from: 2 ** 50 }), '')
})

/** What a member calls a report that it brings. */
const NAMES: readonly [string, unknown, string][] = [
  ['the run of another member', nameBy(OTHER), 'rights'],
  ['a path that leads out', `../../${nameBy()}`, 'unknown'],
  ['a path in its role', '20260102-030405-../web-0123456789abcdef', 'unknown'],
  ['a name with a second line', `${nameBy()}\n`, 'unknown'],
  ['a name that steers a terminal', `\u001b[2J${nameBy()}`, 'unknown'],
  ['a name without an end', `20260102-030405-${'a'.repeat(10_000)}-0123456789abcdef`, 'unknown'],
  ['nothing', '', 'unknown'],
  ['a list', [nameBy()], 'unknown'],
]

for (const [what, run, reason] of NAMES) {
  test(`a member brings no report by ${what}`, async () => {
    assert.equal(await put(member, run), reason)
    assert.deepEqual(await listed(), [])
    if (reason === 'unknown') {
      await assert.rejects(ask(other, { kind: 'reported', run }), { reason })
    }
  })
}

test('a report without end is ended at four mebibytes, also in pieces', async () => {
  const run = nameBy()
  assert.equal(await put(member, run, Buffer.alloc(3 * MIB)), 'kept')
  assert.equal(await put(member, run, Buffer.alloc(2 * MIB)), 'size')
  assert.equal(await put(member, run, Buffer.alloc(2 * MIB)), 'size')
  assert.ok((await ask(other, { kind: 'reported', run })).length <= 4 * MIB)
})

test('the oldest of a member go for its newest, and those of others stay', async () => {
  const runs = Array.from({ length: 13 }, (_, at) => nameBy(MEMBER, AT_MS + at * 1000))
  for (const [at, run] of runs.entries()) age(MEMBER.member.id, run, 4e6, 20 - at)
  const theirs = nameBy(OTHER)
  age(OTHER.member.id, theirs, 1000, 25)
  assert.equal(await put(member, nameBy()), 'kept')
  const left = await listed()
  assert.ok(left.includes(theirs))
  assert.deepEqual(
    runs.filter((run) => !left.includes(run)),
    runs.slice(0, 2),
  )
})

test('reports of members that are gone do not stay for ever', async () => {
  age(OTHER.member.id, nameBy(OTHER), 1000, 31)
  assert.equal(await put(member, nameBy()), 'kept')
  assert.equal((await listed()).length, 1)
})

test('a member with reports without end, dated in years to come, hides none of another', async () => {
  assert.equal(await put(other, nameBy(OTHER)), 'kept')
  for (let at = 0; at < 1000; at++) age(MEMBER.member.id, nameBy(MEMBER, 4e12 + at * 1000), 0, 1)
  assert.equal(await put(member, nameBy()), 'kept')
  const runs = await listed()
  assert.equal(runs.filter((run) => isRunOf(MEMBER.member.id, run)).length, 459)
  assert.ok(runs.some((run) => isRunOf(OTHER.member.id, run)))
})

test('a report is signed by who coordinated, as a whole', () => {
  const text = 'one\ntwo\n'
  const signed = `${text}${signReport(text, MEMBER.seed)}\n`
  const isBy = (report: string, { member: { id } } = MEMBER) => isSignedReport(report, id)
  assert.ok(isBy(signed))
  assert.ok(!isBy(signed, OTHER))
  assert.ok(!isBy(text))
  assert.ok(!isBy(''))
  assert.ok(!isBy(signed.replace('two', 'few')))
  assert.ok(!isBy(signed.slice(4)))
  assert.ok(!isBy(`${signed}three\n`))
  assert.ok(!isBy(`${text}${signReport(text, OTHER.seed)}\n`))
  assert.ok(!isBy(`${text}{"signature":{}}\n`))
})

test.run()
