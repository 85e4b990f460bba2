// Goal: a coordinator has this machine do what it may, one thing after the other, and all of it
// ends with the coordinator. Method: wires to a gate's socket, and shell scripts for units.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Mux } from '../../../../agent/src/cluster/gate/mux.ts'
import { type GateStream, type Head, LATER } from '../../../../agent/src/cluster/gate/stream.ts'
import type { NodeId } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { Work } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import { unreportedFile } from '../../../../agent/src/cluster/reconciler/backoff.ts'
import { Counters } from '../../../../agent/src/cluster/reconciler/counters.ts'
import { differs } from '../../../../agent/src/cluster/reconciler/input-digest.ts'
import {
  answerApplyRequests,
  type UnitPort,
} from '../../../../agent/src/cluster/reconciler/scheduler/apply-handler.ts'
import { isAlive, processStamp } from '../../../../agent/src/shared/sys/process.ts'
import { suite } from '../../../harness.ts'
import { memberAt, openRoom, type Room, type TestGate, wireTo } from '../../gate/gates.ts'
import { type HandClock, handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/scheduler/apply-handler')

const [FIRST, SECOND] = [72, 73].map((place) => memberAt(place).member.id) as [NodeId, NodeId]
const BASIS = 'a'.repeat(64)

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-acting-'))

let room: Room
let gate: TestGate
let first: Mux
let second: Mux
/** What each unit does instead; `$*` are its words. */
let script: string
/** What was started and stopped, in order. */
let done: string[]
/** Of each that was started, whether journals are spared it. */
let quiet: boolean[]
let clock: HandClock
let stop: UnitPort['stop']
let state: Partial<Work> & { isReady?: boolean; ageMs?: number }

test.before(async () => {
  room = await openRoom(71, 72, 73)
  gate = await room.gate(71, { judge: () => undefined })
  answerApplyRequests(gate.gate.calls, {
    work: () => state as Work,
    isReady: () => state.isReady ?? true,
    receipt: () => ({ ageMs: state.ageMs ?? 0, beginVisit: () => () => undefined }),
    counters: new Counters(),
    folder,
    clock: {
      now: () => clock.now(),
      wall: () => clock.wall(),
      after: (delayMs, callback) => clock.after(delayMs, callback),
    },
    command: (unit, words, isQuiet) => {
      done.push(`start ${unit}`)
      quiet.push(isQuiet === true)
      return ['sh', '-c', script, ...words]
    },
    stop: (unit) => stop(unit),
    secrets: {
      take: (role, { value }, { isLent }) => {
        done.push(`${role} ${isLent ? 'is lent' : 'keeps'} ${value.slice(0, 2)}`)
      },
      giveBack: () => undefined,
    },
    onLate: (role) => void done.push(`${role} has come to its end`),
  })
  ;[first, second] = [await wireTo(gate, FIRST), await wireTo(gate, SECOND)]
})

test.after(async () => {
  for (const wire of [first, second]) wire.close()
  await room.close()
  rmSync(folder, { recursive: true })
})

test.before.each(() => {
  script = 'echo "$0 $*"'
  done = []
  state = {}
  quiet = []
  clock = handClock()
  stop = (unit) => {
    done.push(`stop ${unit}`)
    return Promise.resolve()
  }
})

function act(ask: Head = {}, wire = first, term = 1): GateStream {
  const coordinator = wire === second ? SECOND : FIRST
  const token = { role: 'web', term, coordinator, certificate: '' }
  return wire.open({ kind: 'act', token, play: 0, basis: BASIS, ...ask })
}

async function read(lane: GateStream): Promise<string> {
  let text = ''
  for await (const chunk of lane) text += String(chunk)
  return text
}

async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise(setImmediate)
}

const UNIT = 'cluster-os-act-web'

test('a role that waits for another is refused without a unit', async () => {
  state = { ...state, waiting: 'waiting for the role users' }
  const refusal = { event: 'refused', reason: 'waiting', message: state.waiting }
  assert.deepEqual(JSON.parse(await read(act())), refusal)
  assert.deepEqual(done, [])
})

const CURRENT = { agreement: 'same', version: 'v1', reasons: [], isApplied: true }

test('another view is refused without a unit, and the same is passed on to the unit', async () => {
  state = { ...CURRENT, reasons: ['vars'] }
  assert.match(await read(act({ agreement: 'other' })), /"differs".*same here, other at/)
  assert.deepEqual(done, [])
  assert.match(await read(act({ agreement: 'same', pressing: true })), / --agreed v1 --pressing$/m)
})

test('a play that ignores the members starts although the coordinator has others', async () => {
  state = { ...CURRENT, agreement: 'ours.role', ignoresMembers: true, reasons: ['drift'] }
  assert.match(await read(act({ agreement: 'theirs.other' })), /"differs"/)
  assert.match(await read(act({ agreement: 'theirs.role' })), / --agreed v1$/m)
})

const starts = async (own: typeof state, ask: Head = {}): Promise<boolean> => {
  state = { ...CURRENT, ...own }
  return !(await read(act({ agreement: 'same', ...ask }))).includes('"settled"')
}

test('a current receipt answers a visit: always with `receipts`, else while it is fresh', async () => {
  const service = { after: [], secrets: {}, hasUsers: false, hasReceipts: true }
  assert.equal(await starts({}), false)
  for (const own of [{ ageMs: 300_000 }, { isReady: false }, { isApplied: false }]) {
    assert.deepEqual([await starts(own), await starts({ ...own, service })], [true, false])
  }
  assert.ok(await starts({ service, reasons: ['drift'] }))
  const asks = [{ check: true }, { pressing: true }, { more: true }, { play: 1 }]
  for (const ask of [...asks, { agreement: undefined }]) {
    assert.ok(await starts({ service }, ask), JSON.stringify(ask))
  }
})

test("during an upgrade, a unit's refusal stands until either side changes", async () => {
  const refusal = JSON.stringify(differs('here', 'there'))
  const ask = { basis: 'c'.repeat(64) }
  script = `echo '${refusal}'`
  const changes = [
    () => undefined,
    () => Object.assign(state, { inputs: { members: 'more' } }),
    () => Object.assign(ask, { basis: 'd'.repeat(64) }),
    () => clock.pass(30_000),
  ]
  for (const [at, change] of changes.entries()) {
    await change()
    for (const _ of [1, 2]) assert.equal(await read(act(ask)), `${refusal}\n`)
    assert.equal(quiet.length, at + 1)
  }
})

test('a coordinator hears what the unit says, which has been told the play and its basis', async () => {
  assert.equal(
    await read(act({ play: 2, check: true })),
    `act web --play 2 --basis ${BASIS} --check\n`,
  )
  assert.deepEqual(done, [`stop ${UNIT}`, `start ${UNIT}`])
})

test('its agent has the secret of the role before a unit starts, whose words do not tell it', async () => {
  const secret = { value: 'c'.repeat(64), without: BASIS }
  assert.equal(await read(act({ secret })), `act web --play 0 --basis ${BASIS}\n`)
  assert.deepEqual(done, ['web keeps cc', `stop ${UNIT}`, `start ${UNIT}`])
  await read(act({ secret, check: true }))
  assert.equal(done.at(-3), 'web is lent cc')
})

test('only routine checks and dry runs are kept out of the journal', async () => {
  for (const reasons of [[], ['periodic check'], ['drift'], ['retry']]) {
    state = { reasons }
    await read(act())
  }
  await read(act({ check: true }))
  assert.deepEqual(quiet, [true, true, false, false, true])
})

test('a unit that fails is told with its last words', async () => {
  script = 'echo no disk >&2; exit 3'
  await assert.rejects(read(act()), { reason: 'failed', message: 'ended with 3: no disk' })
})

/** What a coordinator gone bad asks for. */
const REFUSED: readonly [string, Head][] = [
  ['a play below the first', { play: -1 }],
  ['a play of 2^60', { play: 2 ** 60 }],
  ['half a play', { play: 0.5 }],
  ['a play that is a flag', { play: '0 --here' }],
  ['no play', { play: null }],
  ['a secret that is a template', { secret: { value: '{{ x }}', without: BASIS } }],
  ['no basis', { basis: undefined }],
  ['a basis that is a flag', { basis: `--here${'a'.repeat(58)}` }],
  ['a basis with a second line', { basis: `${BASIS}\n` }],
  ['a basis in a list', { basis: [BASIS] }],
]

for (const [what, ask] of REFUSED) {
  test(`a coordinator that asks for ${what} has nothing started`, async () => {
    await assert.rejects(read(act(ask)), { reason: 'unknown' })
    assert.deepEqual(done, [])
  })
}

test('changes are kept until a coordinator says that it has heard of them', async () => {
  const untold = unreportedFile(join(folder, 'web'), 0)
  mkdirSync(join(folder, 'web'))
  writeFileSync(untold, '')
  await read(act().end())
  await read(act({ check: true }).end('heard\n'))
  const silent = act().resume()
  while (!silent.readableEnded) await clock.pass(1000).then(() => new Promise(setImmediate))
  assert.ok(existsSync(untold))
  await read(act().end('heard\n'))
  assert.ok(!existsSync(untold))
})

test('changes of a visit that was cut off ask for another, where none comes by itself', async () => {
  const untold = unreportedFile(join(folder, 'web'), 0)
  script = `mkdir -p ${folder}/web; touch ${untold}; echo here; exec sleep 1000`
  const wire = await wireTo(gate, FIRST)
  await once(act({}, wire), 'readable')
  wire.close()
  while (done.length < 4) await clock.pass(1000).then(() => new Promise(setImmediate))
  rmSync(untold)
  assert.deepEqual(done.slice(2), [`stop ${UNIT}`, 'web has come to its end'])
})

test('with its coordinator the unit goes too', async () => {
  script = 'echo here; exec sleep 1000'
  const wire = await wireTo(gate, FIRST)
  await act({}, wire).answer
  assert.deepEqual(done, [`stop ${UNIT}`, `start ${UNIT}`])
  wire.close()
  await until(() => done.length > 2)
  assert.deepEqual(done.slice(2), [`stop ${UNIT}`])
})

test('a unit is stopped once nobody can start it any more', async () => {
  const pid = join(folder, 'pid')
  script = `echo $$ > ${pid}; echo here; exec sleep 1000`
  const wire = await wireTo(gate, FIRST)
  const lane = act({}, wire)
  await lane.answer
  await once(lane, 'readable')
  const stamp = processStamp(Number(readFileSync(pid, 'utf8')))
  stop = async () => void done.push(isAlive(stamp ?? '') ? 'still starting' : 'stopped')
  wire.close()
  await until(() => done.length > 2)
  assert.ok(stamp !== undefined)
  assert.deepEqual(done.slice(2), ['stopped'])
})

test('a coordinator that never reads has its unit stopped after a minute', async () => {
  script = 'while echo 0123456789012345678901234567890123456789; do :; done'
  const lane = act()
  await lane.answer
  while (done.length < 3) {
    await clock.pass(1000)
    await new Promise(setImmediate)
  }
  assert.ok(clock.now() >= 60_000)
  await assert.rejects(read(lane), { reason: 'slow' })
})

test('what its coordinator does not wait for goes on, keeps others out, and is told at its end', async () => {
  const fifo = join(folder, 'fifo')
  execFileSync('mkfifo', [fifo])
  script = `echo here; read go < ${fifo}; echo there`
  const left = act()
  await left.answer
  left.refuse(LATER)
  await until(() => left.destroyed)
  for (const term of [1, 2]) {
    await assert.rejects(act({}, first, term).answer, { reason: 'working' })
  }
  assert.deepEqual(done.slice(2), [])
  writeFileSync(fifo, 'go\n')
  await until(() => done.length > 2)
  assert.deepEqual(done.slice(2), ['web has come to its end'])
})

test('what an older coordinator did not wait for ends with its term', async () => {
  script = 'echo here; exec sleep 1000'
  const left = act()
  await left.answer
  left.refuse(LATER)
  await until(() => left.destroyed)
  script = 'echo next'
  assert.equal(await read(act({}, second, 2)), 'next\n')
  assert.deepEqual(done.slice(2), [`stop ${UNIT}`, `stop ${UNIT}`, `start ${UNIT}`])
})

test('what an older coordinator had begun is over before the next one begins', async () => {
  script = 'echo here; exec sleep 1000'
  const older = act()
  await older.answer
  const stopping = Promise.withResolvers<void>()
  stop = (unit) => {
    done.push(`stop ${unit}`)
    return stopping.promise
  }
  const newer = act({}, second, 2)
  await assert.rejects(read(older), { reason: 'fenced' })
  await until(() => done.length > 2)
  for (let turn = 0; turn < 50; turn++) await new Promise(setImmediate)
  assert.deepEqual(done.slice(2), [`stop ${UNIT}`])
  script = 'echo next'
  stopping.resolve()
  assert.equal(await read(newer), 'next\n')
  assert.deepEqual(done.slice(2), [`stop ${UNIT}`, `stop ${UNIT}`, `start ${UNIT}`])
})

test.run()
