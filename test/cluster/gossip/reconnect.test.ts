// Goal: reconnect rounds share wakeups with other work but keep their own rate. Method: the
// reconnector alone, with an unreachable hint and a manual clock.
import assert from 'node:assert/strict'
import { Reconnector } from '../../../agent/src/cluster/gossip/join/reconnect.ts'
import { BurstMode } from '../../../agent/src/cluster/gossip/state/burst-mode.ts'
import { makeAddress } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { suite } from '../../harness.ts'
import { Bench } from './bench.ts'

const test = suite('cluster/gossip/reconnect')

/**
 * Times of the attempts in 30 s with beats `beatMs` apart. With two members every round has one.
 */
function lookedAt(beatMs: number): number[] {
  const bench = new Bench(2)
  const { runtime, memberTable } = bench
  const times: number[] = []
  const hint = makeAddress('192.0.2.1', 7946)
  assert.ok(hint)
  const reconnector = new Reconnector(
    runtime,
    memberTable,
    new BurstMode(runtime, memberTable),
    [hint],
    {
      beacon: () => times.push(runtime.moment.nowMs),
      hello: () => undefined,
      isDue: () => false,
      forget: () => undefined,
    },
  )
  reconnector.start()
  while (runtime.moment.nowMs < 30_000) {
    bench.pass(10)
    if (runtime.moment.nowMs % beatMs === 0) reconnector.beat()
  }
  return times
}

test('reconnect rounds align with a slightly faster beat', () => {
  const late = lookedAt(900).filter((atMs) => atMs > 15_000)
  assert.deepEqual([late.length, late.filter((atMs) => atMs % 900 !== 0)], [17, []])
})

test('a flood of beats shortens the reconnect interval by at most a fifth', () => {
  const times = lookedAt(10)
  const gaps = times.slice(1).map((atMs, at) => atMs - (times[at] ?? 0))
  assert.deepEqual(new Set(gaps), new Set([800]))
})

test.run()
