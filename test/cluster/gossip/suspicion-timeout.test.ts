// Goal: a node that just joined in a burst is not declared dead for being busy. Established
// members, and those of a small cluster that started together, are detected at normal speed.
// Method: accusations of one member during a burst with slow replies, and simulated clusters.
import assert from 'node:assert/strict'
import { Suspicions } from '../../../agent/src/cluster/gossip/failure/suspicion.ts'
import { BurstMode } from '../../../agent/src/cluster/gossip/state/burst-mode.ts'
import { LocalHealth } from '../../../agent/src/cluster/gossip/state/local-health.ts'
import { makeStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { simSuite } from '../sim/suite.ts'
import { World } from '../sim/world.ts'
import { Bench } from './bench.ts'
import { signerOf } from './forge.ts'

const test = suite('cluster/gossip/suspicion-timeout')

const noted = (): void => undefined

/** Milliseconds from the second accusation until the member is declared dead. */
function diesAfter(metMs: number, isStorm: boolean, betweenMs = 0): number {
  const bench = new Bench(12)
  const world = new World({ seed: 3, nodes: 12 })
  const subject = bench.member(11)
  bench.pass(metMs)
  subject.metMs = 0
  const localHealth = new LocalHealth()
  for (const index of [1, 2, 3, 4, 5, 6, 7, 8, 9])
    localHealth.answered(bench.member(index).id, 2000)
  const burst = new BurstMode(bench.runtime, bench.memberTable)
  for (let slot = isStorm ? 20 : 0; slot > 0; slot--) burst.note(`record ${slot}`)
  const port = { dateS: () => 1000, confirm: noted, died: noted, changed: noted }
  const own = bench.member(0).id
  const suspicions = new Suspicions(bench.runtime, bench.memberTable, localHealth, burst, own, port)
  const { boot, incarnation } = subject.record.body
  for (const index of [1, 2]) {
    const accuser = bench.member(index).id
    const body = { accuser, subject: subject.id, boot, incarnation, since: 1000 }
    const signer = signerOf(world, world.node(index).machine.seed)
    suspicions.add(subject, makeStatement('accusation', body, signer, simSuite))
    if (index === 1) bench.pass(betweenMs)
  }
  for (let ms = 0; ; ms += 100) {
    if (subject.agreed === 'dead') return ms
    bench.pass(100)
  }
}

test('the suspicion timeout of a newcomer in a burst scales with reply times', () => {
  assert.ok(diesAfter(0, true) > 3 * diesAfter(0, false))
})

test('a burst does not extend the suspicion timeout of an established member', () => {
  assert.equal(diesAfter(120_000, true), diesAfter(120_000, false))
})

test('a suspect has time to refute a second accusation that comes long after the first', () => {
  assert.ok(diesAfter(120_000, false, 14_000) > diesAfter(120_000, false) / 4)
})

test('a death in a small, just started cluster is detected at normal speed', () => {
  for (const nodes of [5, 10]) {
    const world = new World({ seed: 7, nodes })
    for (const node of world.nodes) world.start(node)
    world.run(10_000)
    const [lost, ...others] = world.nodes
    assert.ok(lost)
    world.kill(lost)
    world.run(17_000)
    for (const { gossip } of others) {
      assert.equal(gossip?.memberTable.get(lost.id)?.agreed, 'dead', `one of ${nodes}`)
    }
  }
})

test('a node that restarted alone detects a death when the others do', () => {
  for (const nodes of [10, 20]) {
    const world = new World({ seed: 7, nodes })
    for (const node of world.nodes) world.start(node)
    world.run(20_000)
    const [again, lost, ...others] = world.nodes
    assert.ok(again && lost)
    world.kill(again)
    world.run(30_000)
    world.start(again)
    world.run(32_000)
    world.kill(lost)
    const isDead = ({ gossip }: typeof again): boolean =>
      gossip?.memberTable.get(lost.id)?.agreed === 'dead'
    while (!others.every(isDead)) world.run(world.nowMs + 100)
    world.run(world.nowMs + 300)
    assert.ok(isDead(again), `one of ${nodes}`)
  }
})

test.run()
