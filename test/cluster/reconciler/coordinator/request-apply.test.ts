// Goal: a coordinator receives a member's result, and nothing else that the member sends can
// mislead it. Method: streams in place of the member and of the nodes that store the report.
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Duplex, PassThrough } from 'node:stream'
import type { Peers } from '../../../../agent/src/cluster/gate/client.ts'
import { GateRefusal, type Head, type Refusal } from '../../../../agent/src/cluster/gate/stream.ts'
import { Store } from '../../../../agent/src/cluster/identity/files/node-store.ts'
import { publicKeyOf } from '../../../../agent/src/cluster/identity/keys.ts'
import { nodeIdOf } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import {
  type ApplyRequest,
  type ApplyRequestEnd,
  type RoundView,
  requestApply,
} from '../../../../agent/src/cluster/reconciler/coordinator/request-apply.ts'
import { isSignedReport } from '../../../../agent/src/cluster/reconciler/reports/handlers.ts'
import type { ApplyEvent } from '../../../../agent/src/cluster/reconciler/reports/member-report.ts'
import { openReport } from '../../../../agent/src/cluster/reconciler/reports/round-report.ts'
import { ClusterError } from '../../../../agent/src/shared/errors.ts'
import { systemClock } from '../../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../../harness.ts'
import { member } from '../../identity/cluster.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/coordinator/request-apply')

const [SELF, MEMBER, THIRD] = ['a', 'b', 'c'].map((name) => member(name).id) as [
  string,
  string,
  string,
]
const TOKEN = { role: 'web', term: 3, coordinator: SELF, certificate: '' }
const SETTLED: ApplyEvent = { event: 'settled', did: 'looked', changed: 0, unknown: 0, ok: 1 }

type Answer = Iterable<string> | Error

const lineOf = (event: unknown): string => `${JSON.stringify(event)}\n`

const VIEW: RoundView = {
  token: TOKEN,
  basis: '',
  isMoreDue: false,
  nodes: new Set([MEMBER]),
  newcomers: [],
}

const VISIT = {
  clock: systemClock,
  node: MEMBER,
  play: 2,
  isCheck: false,
  ignoreBackoff: false,
} satisfies Partial<ApplyRequest>

/** Each answer is that to one question; the last one is given again. */
async function visited(...answers: readonly Answer[]) {
  const asked: Head[] = []
  const events: ApplyEvent[] = []
  const words: string[] = []
  const write = (word: Buffer, _: unknown, done: () => void): void => {
    words.push(String(word))
    done()
  }
  const ask = (_node: string, question: Head): Promise<unknown> => {
    const answer = answers[Math.min(asked.length, answers.length - 1)] ?? []
    asked.push(question)
    if (answer instanceof Error) return Promise.reject(answer)
    const lines = answer[Symbol.iterator]()
    const lane: Duplex = new Duplex({ write, read: () => lane.push(lines.next().value ?? null) })
    return Promise.resolve({ head: {}, lane })
  }
  let views = 0
  const end: ApplyRequestEnd = await requestApply({
    ...VISIT,
    peers: { ask } as unknown as Peers,
    view: () => Promise.resolve({ ...VIEW, basis: `view ${++views}` }),
    onEvent: (event) => void events.push(event),
  })
  return { end, asked, events, words }
}

test('a member is asked for the play by the token, and says how it went', async () => {
  const task: ApplyEvent = { event: 'task', task: 'Do it', status: 'changed' }
  const { end, asked, events } = await visited([lineOf(task), lineOf(SETTLED)])
  const question = {
    kind: 'act',
    token: TOKEN,
    play: 2,
    basis: 'view 1',
    check: false,
    pressing: false,
  }
  assert.deepEqual([end, asked, events], [{ settled: SETTLED }, [question], [task]])
})

test('a member that begins no answer is waited for no longer once more is due', async () => {
  const clock = handClock()
  const answer = Promise.withResolvers<never>()
  const letGo = (): void => answer.reject(new GateRefusal({ refused: 'gone' }))
  const end = requestApply({
    ...VISIT,
    clock,
    peers: { ask: () => answer.promise, letGo } as unknown as Peers,
    view: () => Promise.resolve({ ...VIEW, isMoreDue: true }),
    onEvent: () => undefined,
  })
  await clock.pass(40_000)
  assert.deepEqual(await end, { lost: 'the connection has ended', isCut: true })
})

test('a member that sees another cluster is asked again, with the view of that moment', async () => {
  const differs = lineOf({ event: 'refused', reason: 'differs', message: 'x' })
  const { end, asked } = await visited([differs], [lineOf(SETTLED)])
  assert.deepEqual(end, { settled: SETTLED })
  assert.deepEqual(
    asked.map(({ basis }) => basis),
    ['view 1', 'view 2'],
  )
})

test('a member is told that it was heard after its last line, and not after a refusal', async () => {
  const differs = lineOf({ event: 'refused', reason: 'differs', message: 'x' })
  assert.deepEqual((await visited([differs], [lineOf(SETTLED)])).words.join(''), 'heard\n')
})

test('a member that says its last line twice breaks nothing', async () => {
  const { end, words } = await visited([lineOf(SETTLED).repeat(2), '\n', '\n'])
  assert.deepEqual([end, words], [{ settled: SETTLED }, ['heard\n']])
})

test('a coordinator that has the role no more ends its round', async () => {
  const refusal = new GateRefusal({ refused: 'fenced', message: 'term 4 has begun' })
  let isHeld = true
  const ask = () => {
    isHeld = false
    return Promise.reject(refusal)
  }
  const view = async () => {
    if (isHeld) return VIEW
    throw new ClusterError('FENCED', 'another has it', { hint: '' })
  }
  const ending = requestApply({
    ...VISIT,
    peers: { ask } as unknown as Peers,
    view,
    onEvent: () => undefined,
  })
  await assert.rejects(ending, { code: 'FENCED' })
})

test('a coordinator that is refused for its term asks again by the next', async () => {
  const refusal = new GateRefusal({ refused: 'fenced', message: 'term 4 has begun' })
  const { end, asked } = await visited(refusal, [lineOf(SETTLED)])
  assert.deepEqual([end, asked.length], [{ settled: SETTLED }, 2])
})

test('who cannot be reached, or has no such role, is lost for the round', async () => {
  const away = new ClusterError('UNREACHABLE', 'no way', { hint: '' })
  assert.deepEqual((await visited(away)).end, { lost: 'no way', isCut: false })
  const failed = new GateRefusal({ refused: 'failed', message: 'ended with 1' })
  assert.deepEqual((await visited(failed)).end, { lost: 'ended with 1', isCut: false })
})

test('a member whose part breaks off may be in the midst of it', async () => {
  const lane = new PassThrough()
  const refusal = new GateRefusal({ refused: 'failed', message: 'ended with 137' })
  const ask = () => Promise.resolve({ head: {}, lane: lane.destroy(refusal) })
  const peers = { ask } as unknown as Peers
  const end = await requestApply({
    ...VISIT,
    peers,
    view: async () => VIEW,
    onEvent: () => undefined,
  })
  assert.deepEqual(end, { lost: 'ended with 137', isCut: true })
})

test('a member that came a moment ago is waited for, unless the next round is due', async () => {
  const clock = handClock()
  const away = new ClusterError('UNREACHABLE', 'no way to its gate', { hint: '' })
  let seen: RoundView = { ...VIEW, newcomers: [MEMBER] }
  const begin = () =>
    requestApply({
      ...VISIT,
      clock,
      peers: { ask: () => Promise.reject(away) } as unknown as Peers,
      view: () => Promise.resolve(seen),
      onEvent: () => undefined,
    })
  const first = begin()
  await clock.pass(40_000)
  seen = VIEW
  await clock.pass(1000)
  assert.deepEqual(await first, { lost: 'no way to its gate', isCut: false })
  seen = { ...VIEW, newcomers: [MEMBER], isMoreDue: true }
  assert.deepEqual(await begin(), { isWorking: true, isNew: false })
})

test('a member that is at work for long is waited for until more is due, and then left so', async () => {
  const clock = handClock()
  const lane = new PassThrough()
  const refuse = (refusal: Refusal) => lane.destroy(new GateRefusal(refusal))
  const ask = () => Promise.resolve({ head: {}, lane: Object.assign(lane, { refuse }) })
  let isMoreDue = false
  const ending = requestApply({
    ...VISIT,
    clock,
    peers: { ask } as unknown as Peers,
    view: () => Promise.resolve({ ...VIEW, isMoreDue }),
    onEvent: () => undefined,
  })
  await clock.pass(3_600_000)
  assert.equal(lane.destroyed, false)
  isMoreDue = true
  await clock.pass(10_000)
  assert.deepEqual(await ending, { isWorking: true, isNew: true })
})

test('a member that dies is waited for no longer, though its connection still stands', async () => {
  const clock = handClock()
  const lane = new PassThrough()
  const letGo = () => lane.destroy(new GateRefusal({ refused: 'gone' }))
  const ask = () => Promise.resolve({ head: {}, lane })
  let nodes = new Set([SELF, MEMBER])
  const ending = requestApply({
    ...VISIT,
    clock,
    peers: { ask, letGo } as unknown as Peers,
    view: () => Promise.resolve({ ...VIEW, nodes }),
    onEvent: () => undefined,
  })
  await clock.pass(60_000)
  assert.equal(lane.destroyed, false)
  nodes = new Set([SELF])
  await clock.pass(3000)
  assert.deepEqual(await ending, { lost: 'it is dead', isCut: true })
})

test('a member that was left at its work is passed over while it is', async () => {
  const working = new GateRefusal({ refused: 'working', message: 'it is still at work' })
  const { end, asked } = await visited(working)
  assert.deepEqual([end, asked.length], [{ isWorking: true, isNew: false }, 1])
})

function* endless(piece: string): Generator<string> {
  for (;;) yield piece
}

/** What a member says that never comes to an end of the play. */
const SAID: readonly [string, Iterable<string>][] = [
  ['says nothing', []],
  ['ends in the middle of a line', [lineOf(SETTLED).slice(0, -4)]],
  ['says what is no event', ['null\n', '[]\n', '{}\n', '{"event":"constructor"}\n', '\u0000\n']],
  ['says that it is done, and not how', [lineOf({ event: 'settled', did: 'ran' })]],
  ['says a line without an end', endless('x'.repeat(65_536))],
]

for (const [what, said] of SAID) {
  test(`a member that ${what} is lost for the round`, async () => {
    const { end, events } = await visited(said)
    assert.deepEqual([end, events], [{ lost: 'it ended before the play did', isCut: true }, []])
  })
}

test('a report is signed by the identity that its agent has, and none is made for it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'report-'))
  const [held, none] = [join(folder, 'held'), join(folder, 'none')]
  const seed = new Store(held).seed()
  const coordinator = nodeIdOf(publicKeyOf(seed))
  const begin = { role: 'web', term: 3, coordinator, hostname: 'a', config: 1 }
  const signed: boolean[] = []
  for (const identity of [held, none]) {
    const kept = new PassThrough()
    const peers = { ask: () => Promise.resolve({ head: {}, lane: kept }) } as unknown as Peers
    const report = openReport(begin, peers, [coordinator], identity)
    report.note(MEMBER, { ...SETTLED, failure: 'y' })
    let text = ''
    kept.on('data', (piece: Buffer) => (text += piece.toString('utf8')))
    await report.end(2)
    signed.push(isSignedReport(text, coordinator))
  }
  assert.deepEqual([signed, existsSync(none)], [[true, false], false])
  rmSync(folder, { recursive: true })
})

test('a report is kept by two others beside its coordinator, also where one does not answer', async () => {
  const asked: string[] = []
  const ask = (node: string) => {
    asked.push(node)
    if (node === THIRD) return Promise.reject(new Error('away'))
    return Promise.resolve({ head: {}, lane: new PassThrough() })
  }
  const begin = { role: 'web', term: 3, coordinator: SELF, hostname: 'a', config: 1 }
  const others = ['x', 'y', 'z'].map((name) => nodeIdOf(Buffer.alloc(32, name)))
  const report = openReport(begin, { ask } as unknown as Peers, [SELF, THIRD, ...others])
  report.note('c', { event: 'task', task: 'copy', status: 'changed' })
  while (asked.length < 4) await new Promise(setImmediate)
  for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate)
  assert.deepEqual(asked, [SELF, THIRD, ...others.slice(0, 2)])
})

test('a round in which members only rest leaves no report; beside what is new they are told', async () => {
  const kept = new PassThrough()
  const asked: Head[] = []
  const ask = (_node: string, question: Head) => {
    asked.push(question)
    return Promise.resolve({ head: {}, lane: kept })
  }
  const begin = { role: 'web', term: 3, coordinator: SELF, hostname: 'a', config: 1 }
  const report = openReport(begin, { ask } as unknown as Peers, [SELF])
  const failed = { isQuarantined: true, untilMs: 1, failure: 'no room' }
  report.note('b', { event: 'settled', did: 'rested', ...failed })
  await report.end(2)
  assert.deepEqual(asked, [])
  report.note('c', { event: 'task', task: 'copy', status: 'changed' })
  let text = ''
  for await (const piece of kept) {
    text += String(piece)
    if (text.includes('copy')) break
  }
  assert.match(text, /"begin".*\n.*"host":"b".*"rested".*\n.*"host":"c"/)
})

test('a member that tells without end fills its own part of the report, and no more', async () => {
  const kept = new PassThrough()
  const peers = { ask: () => Promise.resolve({ head: {}, lane: kept }) } as unknown as Peers
  const begin = { role: 'web', term: 3, coordinator: SELF, hostname: 'a', config: 1 }
  const report = openReport(begin, peers, [SELF])
  let text = ''
  kept.on('data', (piece: Buffer) => (text += piece.toString('utf8')))
  const task: ApplyEvent = { event: 'task', task: 'x'.repeat(1000), status: 'changed' }
  for (let count = 0; count < 5000; count++) report.note(MEMBER, task)
  report.note(MEMBER, { ...SETTLED, failure: 'y' })
  report.note(THIRD, { event: 'lost', message: 'z'.repeat(1000) })
  report.note(THIRD, task)
  while (!text.includes('zzz') || !text.endsWith('\n')) await new Promise(setImmediate)
  const hosts = text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line).host]))
  assert.ok(text.length < 400_000, String(text.length))
  assert.equal(hosts.filter((host) => host === THIRD).length, 2)
  assert.match(text, /"did":"looked".*"failure":"y"/)
})

test.run()
