// Goal: a coordinator has a member do one play of its own bundle, and nothing else. Method: wires
// to a gate's socket, with a program that echoes in place of the unit that acts.
import assert from 'node:assert/strict'
import { text as textOf } from 'node:stream/consumers'
import type { Mux } from '../../../agent/src/cluster/gate/mux.ts'
import type { GateStream, Head } from '../../../agent/src/cluster/gate/stream.ts'
import { answerApplyRequests } from '../../../agent/src/cluster/reconciler/scheduler/apply-handler.ts'
import { InSyncPlays } from '../../../agent/src/cluster/reconciler/scheduler/in-sync.ts'
import { systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'
import { memberAt, openRoom, type Room, wireTo } from '../gate/gates.ts'

const test = suite('cluster/reconciler/plays')
const MEMBER = memberAt(82).member.id
const BASIS = 'ab'.repeat(32)

let room: Room
let member: Mux

test.before(async () => {
  room = await openRoom(81, 82)
  const gate = await room.gate(81, { judge: () => undefined })
  answerApplyRequests(gate.gate.calls, {
    settled: new InSyncPlays(),
    folder: '/nonexistent',
    clock: systemClock,
    command: (unit, words) => ['echo', unit, ...words],
    stop: () => Promise.resolve(),
    onLate: () => undefined,
    secrets: { take: () => undefined, giveBack: () => undefined },
  })
  member = await wireTo(gate, MEMBER)
})
test.after(async () => {
  member.close()
  await room.close()
})

function act(changes: Head): GateStream {
  const token = { role: 'motd', term: 1, coordinator: MEMBER, certificate: 'AAAA' }
  return member.open({ kind: 'act', token, play: 2, basis: BASIS, ...changes })
}

test('a play is done, looked at, or done though it has just failed', async () => {
  const words = `cluster-os-act-motd act motd --play 2 --basis ${BASIS}`
  assert.equal(await textOf(act({})), `${words}\n`)
  assert.equal(await textOf(act({ check: true })), `${words} --check\n`)
  assert.equal(await textOf(act({ pressing: true })), `${words} --pressing\n`)
})

test('what is no play of a role starts nothing', async () => {
  for (const changes of [{ play: '--here' }, { play: -1 }, { basis: '--here' }]) {
    await assert.rejects(act(changes).answer, { reason: 'unknown' })
  }
})

test.run()
