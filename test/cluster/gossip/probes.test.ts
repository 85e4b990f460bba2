// Goal: ping-reqs are limited, and a relayed ack counts only from a member that was asked. Method:
// the prober alone, with simulated members and a manual clock.
import assert from 'node:assert/strict'
import { Prober } from '../../../agent/src/cluster/gossip/failure/probe.ts'
import { BurstMode } from '../../../agent/src/cluster/gossip/state/burst-mode.ts'
import { LocalHealth } from '../../../agent/src/cluster/gossip/state/local-health.ts'
import type { Member } from '../../../agent/src/cluster/gossip/state/member-table.ts'
import { suite } from '../../harness.ts'
import { Bench } from './bench.ts'

const test = suite('cluster/gossip/probes')

class ProberBench extends Bench {
  readonly prober: Prober
  accused = 0

  constructor(nodes: number) {
    super(nodes)
    const port = {
      hello: () => undefined,
      accuse: () => this.accused++,
      view: () => 0n,
    }
    const burst = new BurstMode(this.runtime, this.memberTable)
    this.prober = new Prober(this.runtime, this.memberTable, new LocalHealth(), burst, port)
  }

  /** Probes a member until ping-reqs are sent. Returns their recipients and sequence number. */
  asks(index: number): { readonly asked: readonly Member[]; readonly sequence: number } {
    this.prober.confirm(this.member(index))
    this.pass(1000)
    const requests = this.told.splice(0).flatMap(({ member, message }) => {
      return message.type === 'ping-req' ? [{ member, sequence: message.sequence }] : []
    })
    const [first] = requests
    assert.ok(first)
    return { asked: requests.map(({ member }) => member), sequence: first.sequence }
  }
}

test("only a few of one member's thousand ping-reqs are served at a time", () => {
  const bench = new ProberBench(3)
  for (let sequence = 0; sequence < 1000; sequence++) {
    bench.prober.help(bench.member(1), sequence, bench.member(2).short)
  }
  assert.equal(bench.tell('ping').length, 16)
  bench.pass(1000)
  assert.equal(bench.tell('nack').length, 16)
  bench.prober.help(bench.member(1), 1, bench.member(2).short)
  assert.equal(bench.tell('ping').length, 1)
})

test('the ping-reqs served for all members together are limited', () => {
  const bench = new ProberBench(102)
  for (let sequence = 0; sequence < 16; sequence++) {
    for (let asker = 2; asker < 102; asker++) {
      bench.prober.help(bench.member(asker), sequence, bench.member(1).short)
    }
  }
  assert.equal(bench.tell('ping').length, 512)
})

test('a relayed ack ends a probe only if its sender was asked', () => {
  for (const [who, accused] of [
    ['asked', 0],
    ['another', 1],
    ['accused', 1],
    ['asked, quarantined', 1],
  ] as const) {
    const bench = new ProberBench(8)
    const { asked, sequence } = bench.asks(1)
    const others = bench.members.filter((one) => !asked.includes(one) && one !== bench.member(1))
    const by = { another: others[1], accused: bench.member(1) }[who as string] ?? asked[0]
    assert.ok(by)
    if (who === 'asked, quarantined') bench.memberTable.setAgreed(by, 'quarantined')
    bench.prober.relayed(by, sequence)
    bench.pass(2000)
    assert.equal(bench.accused, accused, who)
  }
})

test('a node whose timeout fires late probes again before it accuses', () => {
  const bench = new ProberBench(8)
  bench.prober.confirm(bench.member(1))
  bench.stall(3000)
  assert.equal(bench.accused, 0)
  bench.pass(3000)
  assert.equal(bench.accused, 1)
})

/** The times of the probes in 30 s with beats `beatMs` apart. Every ping is answered. */
function probedAt(beatMs: number): number[] {
  const bench = new ProberBench(5)
  for (const member of bench.members.slice(1)) bench.prober.add(member)
  bench.prober.start()
  const times: number[] = []
  for (let nowMs = 10; nowMs <= 30_000; nowMs += 10) {
    bench.pass(10)
    if (nowMs % beatMs === 0) bench.prober.beat()
    for (const { member } of bench.tell('ping')) {
      times.push(nowMs)
      bench.prober.seen(member)
    }
  }
  return times
}

test('probes align with a beat of one second', () => {
  const late = probedAt(1010).filter((atMs) => atMs > 15_000)
  assert.deepEqual([late.length, late.filter((atMs) => atMs % 1010 !== 0)], [15, []])
})

for (const beatMs of [10, 330, 600, 1500]) {
  test(`beats ${beatMs} ms apart neither hurry probes nor hold them up`, () => {
    const times = probedAt(beatMs).slice(1)
    const gaps = times.slice(1).map((atMs, at) => atMs - (times[at] ?? 0))
    assert.ok(Math.min(...gaps) >= 800 && Math.max(...gaps) <= 1100, gaps.join())
  })
}

test.run()
