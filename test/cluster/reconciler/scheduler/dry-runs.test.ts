// Goal: any member can get a coordinator's dry run, and no round waits for one. Method: connections
// to a gate's socket, with a shell in place of the unit.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { text as textOf } from 'node:stream/consumers'
import type { Mux } from '../../../../agent/src/cluster/gate/mux.ts'
import type { GateStream } from '../../../../agent/src/cluster/gate/stream.ts'
import type { UnitPort } from '../../../../agent/src/cluster/reconciler/scheduler/apply-handler.ts'
import { BUSY, DryRuns } from '../../../../agent/src/cluster/reconciler/scheduler/dry-runs.ts'
import { systemClock } from '../../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../../harness.ts'
import { memberAt, openRoom, type Room, wireTo } from '../../gate/gates.ts'

const test = suite('cluster/reconciler/scheduler/dry-runs')

let room: Room
let member: Mux
let planning: DryRuns
let script = ''
const started: string[] = []
let stopped = Promise.withResolvers<string>()

let nowMs = 0

const UNITS: UnitPort = {
  clock: { ...systemClock, now: () => nowMs },
  command: (unit, words) => {
    started.push([unit, ...words].join(' '))
    return ['sh', '-c', script]
  },
  stop: async (unit) => stopped.resolve(unit),
}

test.before(async () => {
  room = await openRoom(71, 72)
  const gate = await room.gate(71)
  planning = new DryRuns(gate.gate.calls, {
    ...UNITS,
    refusalOf: (role) => (role === 'motd' ? undefined : BUSY),
  })
  member = await wireTo(gate, memberAt(72).member.id)
})
test.after(async () => {
  member.close()
  await room.close()
})

const ask = (role: unknown, afterMs = 3000): GateStream => {
  nowMs += afterMs
  return member.open({ kind: 'plan', role })
}

test('what the unit writes is the answer, whoever of the members failed', async () => {
  script = 'echo one; echo two; exit 6'
  assert.equal(await textOf(ask('motd')), 'one\ntwo\n')
  assert.deepEqual(started, ['cluster-os-plan-motd coordinate motd --check'])
})

test('a unit that cannot look is no answer', async () => {
  script = 'echo one; echo "error: fenced" >&2; exit 75'
  await assert.rejects(textOf(ask('motd')), /ended with 75: error: fenced/)
})

test('a member that wants plans without end has one in three seconds', async () => {
  script = 'echo one'
  await textOf(ask('motd'))
  await assert.rejects(ask('motd', 2900).answer, { reason: 'busy' })
  assert.equal(await textOf(ask('motd', 100)), 'one\n')
})

test('a role that is at work has no plan', async () => {
  for (const role of ['mesh', undefined]) {
    await assert.rejects(ask(role).answer, { reason: 'busy' })
  }
})

test('a round ends the plan under way, and there is one of a role at a time', async () => {
  stopped = Promise.withResolvers()
  script = 'echo here; exec sleep 100'
  const lane = ask('motd')
  await once(lane, 'data')
  await assert.rejects(ask('motd').answer, { reason: 'busy' })
  planning.end('motd')
  await assert.rejects(textOf(lane), { reason: 'busy' })
  assert.equal(await stopped.promise, 'cluster-os-plan-motd')
})

test.run()
