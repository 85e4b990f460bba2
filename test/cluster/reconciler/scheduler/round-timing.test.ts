// Goal: the elected node goes its rounds when something has changed, and at no other time. Method:
// the part that starts them, elected by a word, with rounds that are a function and a clock that is
// moved by hand.
import assert from 'node:assert/strict'
import type { Handler } from '../../../../agent/src/cluster/gate/handlers.ts'
import type { NodeId } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { RoleWork } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import { Counters } from '../../../../agent/src/cluster/reconciler/counters.ts'
import {
  RoundScheduler,
  type RoundSchedulerPort,
} from '../../../../agent/src/cluster/reconciler/scheduler/rounds.ts'
import { suite } from '../../../harness.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/scheduler/round-timing')
const SELF = 'ed25519:self' as NodeId

/** `run`: what becomes of each round. */
function bench(run = async () => true) {
  const clock = handClock()
  let pausedUntilMs = 0
  let config = 1
  const rounds: number[] = []
  const pressing: number[] = []
  const handlers = new Map<string, Handler>()
  const unpaused: string[] = []
  const work = (): RoleWork[] => {
    const paused = pausedUntilMs > clock.wall() ? { pausedUntilMs } : {}
    const files = { playbook: '/motd/site.yml', scope: 'node', isStateful: false } as const
    return [{ role: 'motd', config, vars: {}, ...files, ...paused }]
  }
  const mandate = { body: { coordinator: SELF, term: 1 }, bytes: new Uint8Array() }
  const core = { mandates: { of: () => mandate }, leaseUntilMs: () => 1 }
  const coordinating = new RoundScheduler({
    clock,
    self: SELF,
    gate: { calls: { add: (kind: string, one: Handler) => handlers.set(kind, one) } },
    elections: () => ({ core, input: () => undefined, newcomers: () => [] }),
    members: () => [],
    work,
    roles: () => [],
    log: () => undefined,
    canElect: () => true,
    counters: new Counters(),
    services: { local: (work: unknown) => work, roundInputs: () => [] },
    onUnpaused: (role: string) => unpaused.push(role),
    units: {
      run: async (_role: string, ignoreBackoff: boolean) => {
        rounds.push(clock.now())
        if (ignoreBackoff) pressing.push(clock.now())
        return (await run()) ? 'done' : 'failed'
      },
      stop: () => Promise.resolve(),
    },
  } as unknown as RoundSchedulerPort)
  coordinating.start()
  coordinating.event({ kind: 'elected', role: 'motd', mandate: mandate as never })
  /** As another document of an operator's does. */
  const pause = (untilMs: number): void => {
    pausedUntilMs = untilMs
    config += 1
    coordinating.desiredChanged()
  }
  /** What a member asks for by the gate. */
  const ask = async (kind: string, role = 'motd'): Promise<void> => {
    const call = { from: 'ed25519:other', ask: { kind, role }, lane: { begin: () => undefined } }
    await handlers.get(kind)?.answer(call as never)
  }
  return { pass: clock.pass, ask, pause, rounds, pressing, unpaused, coordinating }
}

test('a role that is paused has no rounds until the time is over', async () => {
  const { pass, pause, rounds, unpaused, coordinating } = bench()
  await pass(1000)
  assert.deepEqual(rounds, [0])
  pause(60_000)
  coordinating.membersChanged()
  await pass(58_000)
  assert.equal(coordinating.work('motd')?.pausedUntilMs, 60_000)
  assert.deepEqual([rounds.length, unpaused], [1, []])
  await pass(2000)
  assert.deepEqual([rounds, unpaused], [[0, 60_000], ['motd']])
})

test('a role that goes on before its time has its round at once', async () => {
  const { pass, pause, rounds, unpaused } = bench()
  await pass(1000)
  pause(60_000)
  await pass(1000)
  pause(0)
  await pass(1000)
  assert.deepEqual([rounds, unpaused], [[0, 2000], ['motd']])
})

test('who wants a round has one at once that passes over nobody, however long it would rest', async () => {
  const { pass, ask, rounds, pressing } = bench(async () => false)
  await pass(200_000)
  const before = rounds.length
  await ask('resume')
  await pass(10)
  assert.deepEqual([rounds.length, pressing], [before + 1, [200_000]])
  await assert.rejects(ask('resume'), { reason: 'busy' })
  await assert.rejects(ask('resume', 'mesh'), { reason: 'fenced' })
  await pass(500_000)
  assert.equal(pressing.length, 1)
})

test('who wants a round while one is failing has the next at once', async () => {
  const first = Promise.withResolvers<boolean>()
  const { pass, ask, rounds, pressing } = bench(() => first.promise)
  await pass(100_000)
  await ask('resume')
  first.resolve(false)
  await pass(200)
  assert.deepEqual([rounds, pressing], [[0, 100_200], [100_200]])
})

test('who wants a round of a role that is paused is told so', async () => {
  const { ask, pause } = bench()
  pause(60_000)
  await assert.rejects(ask('resume'), { reason: 'paused' })
})

test.run()
