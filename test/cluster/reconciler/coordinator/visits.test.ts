// Goal: of a role that goes from machine to machine a mistake stays on the first, and no machine
// that is broken keeps it from the others. Method: rounds of one machine at a time, with members
// that are streams of lines.
import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import type { Peers } from '../../../../agent/src/cluster/gate/client.ts'
import { GateRefusal } from '../../../../agent/src/cluster/gate/stream.ts'
import type { RoundStage } from '../../../../agent/src/cluster/reconciler/coordinator/strict-serial.ts'
import { Round, type TakeDue } from '../../../../agent/src/cluster/reconciler/coordinator/visits.ts'
import type { Stage } from '../../../../agent/src/engine/run/play-hosts.ts'
import { ClusterError } from '../../../../agent/src/shared/errors.ts'
import { systemClock } from '../../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/reconciler/coordinator/visits')

const HOSTS = ['a', 'b', 'c']
const GOOD = { event: 'settled', did: 'ran', changed: 1, unknown: 0, ok: 0 }
const FAILED = { ...GOOD, failure: 'no room' }
const RESTED = { event: 'settled', did: 'rested', untilMs: 1, failure: 'no room' }

const visited: string[] = []

/** The hosts visited and the exit code of a round in which the first host gives this answer. */
async function roundWith(
  answer: object | Promise<object>,
  more: Partial<RoundStage> = {},
  up = HOSTS,
  takeDue?: TakeDue,
): Promise<readonly [string, number]> {
  let asked = ''
  const ask = async (node: string): Promise<unknown> => {
    asked += node
    visited.push(node)
    const said = node === HOSTS[0] ? await answer : GOOD
    if (said instanceof Error) throw said
    const lines = Readable.from([JSON.stringify(said)], { objectMode: false })
    return { head: {}, lane: Object.assign(lines, { writableEnded: true }) }
  }
  const token = { role: 'web', term: 1, coordinator: 'a', certificate: '' }
  const view = { token, basis: '', isMoreDue: false, nodes: new Set(up), newcomers: [] }
  const round = new Round({
    clock: systemClock,
    peers: { ask } as unknown as Peers,
    nodeOf: (host) => host,
    report: { note: () => undefined, end: () => Promise.resolve() },
    view: () => Promise.resolve(view),
    takeDue,
    isCheck: false,
    ignoreBackoff: false,
  })
  const stage = { play: { index: 0 }, batches: HOSTS.map((host) => [host]) } as unknown as Stage
  const exitCode = await round.go([{ ...stage, ...more }], new AbortController().signal)
  return [asked, exitCode]
}

const CASES: readonly [string, object, string, number][] = [
  ['is well', GOOD, 'abc', 0],
  ['fails', FAILED, 'a', 2],
  ['rests after it failed', { ...RESTED, isQuarantined: false }, 'a', 2],
  ['has broken off', new GateRefusal({ refused: 'gone' }), 'a', 4],
  ['is still at work', new GateRefusal({ refused: 'working' }), 'a', 0],
  ['is in quarantine', { ...RESTED, isQuarantined: true }, 'abc', 2],
  ['fails once more in quarantine', { ...FAILED, isQuarantined: true }, 'abc', 2],
  ['cannot be reached', new ClusterError('UNREACHABLE', 'no way', { hint: '' }), 'abc', 4],
]

for (const [what, answer, asked, exitCode] of CASES) {
  const who = asked === 'a' ? 'no other' : 'each other'
  test(`where the first machine ${what} ${who} has its turn`, async () => {
    assert.deepEqual(await roundWith(answer), [asked, exitCode])
  })
}

const STRICT = { strict: { down: [] } }

for (const [what, answer, , exitCode] of CASES) {
  test(`strict_serial: the first machine ${what}`, async () => {
    assert.deepEqual(await roundWith(answer, STRICT), [answer === GOOD ? 'abc' : 'a', exitCode])
  })
}

test('strict_serial: one failure in a batch of two stops the round', async () => {
  const batches = [['a', 'b'], ['c']]
  assert.deepEqual(await roundWith(FAILED, { batches }), ['abc', 2])
  assert.deepEqual(await roundWith(FAILED, { batches, ...STRICT }), ['ab', 2])
})

test('strict_serial: a machine that waits for another role stops the round', async () => {
  const waiting = { event: 'refused', reason: 'waiting', message: 'waiting for the role users' }
  assert.deepEqual(await roundWith(waiting), ['abc', 0])
  assert.deepEqual(await roundWith(waiting, STRICT), ['a', 0])
})

test('strict_serial: no batch starts while a host of the play is down, or has died since', async () => {
  assert.deepEqual(await roundWith(GOOD, { strict: { down: ['d'] } }), ['', 4])
  assert.deepEqual(await roundWith(GOOD, { strict: { down: ['d'] }, batches: [] }), ['', 4])
  assert.deepEqual(await roundWith(GOOD, STRICT, ['a', 'b']), ['', 4])
})

test('with receipts, only members that are or become due are visited, but all under serial', async () => {
  const turns = [['c'], ['a']]
  const takeDue = async () => ({ due: turns.shift() ?? [], maxVisits: 20 })
  assert.deepEqual(await roundWith(GOOD, { batches: [HOSTS] }, HOSTS, takeDue), ['ca', 0])
  assert.deepEqual(await roundWith(GOOD, {}, HOSTS, takeDue), ['abc', 0])
})

test('a round keeps to the limit on concurrent visits, which may change while it runs', async () => {
  const first = Promise.withResolvers<object>()
  const seen: string[] = []
  visited.length = 0
  const takeDue: TakeDue = async (due) => {
    if (seen.push(visited.join('')) === 4) first.resolve(GOOD)
    return { due, maxVisits: seen.length < 3 ? 1 : 2 }
  }
  assert.deepEqual(await roundWith(first.promise, { batches: [HOSTS] }, HOSTS, takeDue), ['abc', 0])
  assert.deepEqual(seen, ['', 'a', 'a', 'ab'])
})

test.run()
