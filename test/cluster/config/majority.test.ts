// An operator's change needs most voters. Three of them, joined by plain calls.
import assert from 'node:assert/strict'
import { Majority } from '../../../agent/src/cluster/config/majority.ts'
import type { Peers } from '../../../agent/src/cluster/gate/client.ts'
import type { Call, Handler } from '../../../agent/src/cluster/gate/handlers.ts'
import { GateRefusal, type Head } from '../../../agent/src/cluster/gate/stream.ts'
import { makeConfig } from '../../../agent/src/cluster/identity/issue.ts'
import type { NodeId } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { ConfigStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/config/majority')

const IDS = ['a', 'b', 'c'] as NodeId[]
const HAND = { secret: new Uint8Array(32).fill(7), clusterId: new Uint8Array(32) }
const config = (version: number, digit = '0'): ConfigStatement =>
  makeConfig(HAND, { version, date: 1, document: digit.repeat(64), bytes: 1 })

function room() {
  const state = {
    nowMs: 0,
    down: [] as string[],
    full: [] as string[],
    old: [] as string[],
    mute: [] as string[],
    suspect: [] as string[],
  }
  const stored = new Map<NodeId, ConfigStatement>()
  const handlers = new Map<string, Handler>()
  const ask = (id: NodeId, head: Head) =>
    new Promise((resolve, reject) => {
      if (state.mute.includes(id)) return reject(new Error('no route'))
      if (state.old.includes(id)) return reject(new GateRefusal({ refused: 'unknown' }))
      const lane = {
        begin: (reply: Head) => resolve({ head: reply, lane }),
        destroy: () => undefined,
      }
      const handler = handlers.get(`${id} ${String(head['kind'])}`)
      if (handler?.for === 'members')
        handler.answer({ ask: head, lane } as unknown as Call).catch(reject)
    })
  // Only pauses end, and they move the time.
  const after = (ms: number, then: () => void) => {
    if (ms < 1000) setImmediate(() => ((state.nowMs += ms), then()))
    return () => undefined
  }
  const voters = IDS.map(
    (self) =>
      new Majority({
        clock: { ...systemClock, now: () => state.nowMs, after },
        self,
        peers: { ask } as unknown as Peers,
        calls: { add: (kind, handler) => void handlers.set(`${self} ${kind}`, handler) },
        voters: () => IDS,
        isUp: (id) => !state.down.includes(id),
        alive: () => IDS.filter((id) => ![self, ...state.down, ...state.suspect].includes(id)),
        nameOf: (id) => id,
        signed: () => stored.get(self),
        isValid: () => true,
        keep: async (change) =>
          !state.full.includes(self) && !!stored.set(self, change as ConfigStatement),
      }),
  ) as [Majority, Majority, Majority]
  return { state, stored, voters }
}

test('with two of three voters off, a change is refused, and claims nothing', async () => {
  const { state, voters } = room()
  state.down = ['b', 'c']
  assert.match((await voters[0].claim(config(1))) ?? '', /too few machines .* switch on b or c$/)
  state.down = ['c']
  assert.equal(await voters[0].claim(config(1, '1')), undefined)
})

test('a change is also refused before those voters count as dead', async () => {
  const { state, voters } = room()
  state.mute = state.suspect = ['b', 'c']
  assert.match((await voters[0].claim(config(1))) ?? '', /too few machines .* switch on b or c$/)
})

test('a voter that has missed a confirmed change cannot replace it', async () => {
  const { state, stored, voters } = room()
  state.down = ['c']
  assert.equal(await voters[0].claim(config(1)), undefined)
  assert.equal(await voters[0].spread(config(1)), '')
  assert.deepEqual([...stored.keys()], ['a', 'b'])
  Object.assign(state, { down: ['a'], nowMs: 60_000 })
  assert.match((await voters[2].claim(config(1, '1'))) ?? '', /another change has come first/)
})

test('a voter that has a confirmed change refuses another of its version', async () => {
  const { voters } = room()
  assert.equal(await voters[0].spread(config(1)), '')
  assert.match((await voters[0].claim(config(1, '1'))) ?? '', /another change has come first/)
  assert.equal(await voters[0].claim(config(1)), undefined)
})

test('of two changes at once, at most one gets the version, and a claim ends', async () => {
  const { state, voters } = room()
  const said = await Promise.all([voters[0].claim(config(1)), voters[2].claim(config(1, '1'))])
  assert.ok(said.some((each) => each !== undefined))
  state.nowMs += 60_000
  assert.equal(await voters[1].claim(config(1, '2')), undefined)
})

test('a change that only one voter can store is not done', async () => {
  const { state, voters } = room()
  state.full = ['b', 'c']
  assert.equal(await voters[0].spread(config(1)), 'b or c')
})

test('with a broken mesh a change is added, so that it can repair it, but is not done', async () => {
  const { state, voters } = room()
  state.mute = ['b', 'c']
  assert.equal(await voters[0].claim(config(1)), undefined)
  assert.equal(await voters[0].spread(config(1)), 'b or c')
})

test('voters of the previous release hold up no change', async () => {
  const { state, voters } = room()
  state.old = ['b', 'c']
  assert.equal(await voters[0].claim(config(1)), undefined)
  assert.equal(await voters[0].spread(config(1)), '')
})

test.run()
