// Goal: overloaded machines and mass starts cause little extra work and no false deaths. Method:
// the simulator, counting the work done.
import assert from 'node:assert/strict'
import { suite as realSuite, type Suite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { decodeStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { deathsIn } from '../sim/loss.ts'
import { simSuite } from '../sim/suite.ts'
import { World } from '../sim/world.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/load')

/** A suite that records the calls to one of its functions. */
function counted(name: 'agree' | 'verify'): { readonly suite: Suite; readonly asked: unknown[][] } {
  const asked: unknown[][] = []
  const original = simSuite[name] as (...given: unknown[]) => unknown
  const count = (...given: unknown[]): unknown => {
    asked.push(given)
    return original(...given)
  }
  return { suite: { ...simSuite, [name]: count }, asked }
}

function assertAllKnowAll({ nodes }: World): void {
  for (const { gossip } of nodes)
    assert.equal(gossip?.memberTable.living().length, nodes.length - 1)
}

test('members whose replies get ever slower are not declared dead', () => {
  const stage = new Stage(4)
  for (const delayMs of [150, 300, 450, 600, 800, 1000]) {
    stage.world.network.options = { ...stage.world.network.options, minDelayMs: delayMs }
    stage.pass(20_000)
  }
  assert.equal(deathsIn(stage.world), 0)
})

test('answers that are slow all the time make nobody suspect', () => {
  const stage = new Stage(4)
  stage.world.network.options = { ...stage.world.network.options, minDelayMs: 1000 }
  stage.pass(60_000)
  stage.world.observed.length = 0
  stage.pass(60_000)
  assert.deepEqual(stage.world.observed, [])
})

test('a dead member is still detected once replies are fast again', () => {
  const stage = new Stage(4)
  stage.world.network.options = { ...stage.world.network.options, minDelayMs: 600 }
  stage.pass(30_000)
  stage.world.network.options = { ...stage.world.network.options, minDelayMs: 0.1 }
  stage.pass(60_000)
  stage.world.kill(stage.node(3))
  stage.pass(6000)
  assert.equal(stage.listed(0), 3)
})

test("one stalled member does not slow the detection of another's death", () => {
  // The probe order is random, so a single seed would say little.
  const timesMs = [1, 2, 3, 4, 5].map((seed) => {
    const stage = new Stage(6, { seed })
    stage.world.freeze(stage.node(1))
    stage.pass(10_000)
    stage.world.thaw(stage.node(1))
    stage.pass(30_000)
    const killedMs = stage.world.nowMs
    stage.world.kill(stage.node(5))
    stage.pass(15_000)
    const found = stage.world.observed.filter(
      ({ atMs, event }) => atMs > killedMs && event.kind === 'member' && event.state === 'dead',
    )
    assert.equal(found.length, 5)
    return Math.max(...found.map(({ atMs }) => atMs)) - killedMs
  })
  const [, , middleMs = 0] = timesMs.toSorted((a, b) => a - b)
  assert.ok(middleMs < 4500, timesMs.join())
})

test('a mass start produces about two receipts per node', () => {
  const { suite: watched, asked } = counted('verify')
  const nodes = 30
  const world = new World({ seed: 3, nodes, suite: watched })
  for (const node of world.nodes) world.start(node)
  world.run(30_000)
  assertAllKnowAll(world)
  const receipts = new Set<string>()
  for (const { machine } of world.nodes) {
    for (const { kind, digest } of machine.disk.statements)
      if (kind === 'receipt') receipts.add(digest)
  }
  assert.ok(receipts.size >= 2 * (nodes - 1), `only ${receipts.size}`)
  assert.ok(receipts.size <= 4 * nodes, `${receipts.size}`)
  // Per member: a certificate, its receipts and two records. Each hello also verifies a record.
  const each = asked.length / nodes / nodes
  assert.ok(each < 8, `${each} signatures for each member`)
})

test('an overloaded mass start with one hint forms one cluster, with no false death', () => {
  const nodes = 100
  const suiteMs = { verify: 0.4, agree: 0.64, hkdf: 0.08, seal: 0.4, sign: 4.8 }
  const processor = { cores: 2, startMs: 350, datagramMs: 0.8, wakeMs: 0.48, suiteMs }
  const world = new World({ seed: 1, nodes, hasNoBeacons: true, processor })
  for (const node of world.nodes) world.start(node)
  world.run(40_000)
  assertAllKnowAll(world)
  assert.equal(deathsIn(world), 0)
  const told = world.nodes.map(
    ({ gossip }) => gossip?.traffic.sentStatements.get('certificate') ?? 0,
  )
  // Once per member, plus duplicates that cross in transit.
  const each = told.reduce((sum, count) => sum + count, 0) / nodes / nodes
  assert.ok(each < 2, `each certificate was told ${each} times by each`)
})

for (const [room, timesMs, apartMs, withinMs] of [
  ['an overloaded mass start', 1, 10, 19_000],
  ['a staggered start under heavier load', 1.5, 130, 30_000],
] as const) {
  test(`in ${room}, no node waits for receipts or keeps repeating requests`, () => {
    const costs = { verify: 0.17, agree: 0.15, hkdf: 0.05, seal: 0.1, open: 0.1, sign: 0.1 }
    const suiteMs = Object.fromEntries(
      Object.entries(costs).map(([name, costMs]) => [name, timesMs * costMs]),
    )
    const [startMs, datagramMs, wakeMs] = [160 * timesMs, 1.3 * timesMs, 0.9 * timesMs]
    const processor = { cores: 2, startMs, datagramMs, wakeMs, suiteMs }
    const world = new World({ seed: 1, nodes: 100, hasNoBeacons: true, processor })
    for (const node of world.nodes) world.at(node.index * apartMs, () => world.start(node))
    world.run(withinMs)
    assertAllKnowAll(world)
  })
}

test.campaign('nodes that join together get hardly more than two receipts each', () => {
  const nodes = 80
  const world = new World({ seed: 3, nodes })
  for (const [index, node] of world.nodes.entries()) world.at(index * 100, () => world.start(node))
  world.run(100_000)
  const made = world.nodes.flatMap(({ machine }) => machine.disk.statements)
  const receipts = new Set(made.flatMap(({ kind, digest }) => (kind === 'receipt' ? [digest] : [])))
  assert.ok(receipts.size >= 2 * (nodes - 1), `only ${receipts.size}`)
  assert.ok(receipts.size < 2.2 * nodes, `${receipts.size}`)
  for (const { gossip } of world.nodes) {
    assert.equal(gossip?.traffic.ignored.get('asked too often'), undefined)
  }
})

test('a member that publishes constantly does not hide a death', () => {
  const stage = new Stage(4)
  stage.world.kill(stage.node(2))
  const diedMs = stage.world.nowMs
  for (let round = 0; round < 100; round++) {
    const localFields = { roles: [`r${round}`] }
    stage.world.input(stage.node(1), { kind: 'publish', localFields })
    stage.pass(100)
  }
  const told = stage.world.observed.filter(
    ({ atMs, event }) => atMs > diedMs && event.kind === 'member' && event.state === 'dead',
  )
  assert.ok(told.length > 0)
  for (const { atMs } of told) assert.ok(atMs - diedMs < 5000, `${atMs - diedMs} ms`)
})

test('the tag of a datagram is computed once', () => {
  let tags = 0
  const isTagged: Suite['isTagged'] = (...given) => {
    tags++
    return simSuite.isTagged(...given)
  }
  const stage = new Stage(2, { suite: { ...simSuite, isTagged } })
  const { bytes } =
    stage.captured.findLast(({ to }) => to.host === stage.node(0).address.host) ?? {}
  const { gossip } = stage.node(0)
  assert.ok(bytes && gossip)
  const before = tags
  const moment = { nowMs: stage.world.nowMs, dateS: stage.world.dateS }
  assert.equal(gossip.isForeign(bytes), false)
  gossip.handle({ kind: 'datagram', bytes, from: stage.node(1).address }, moment)
  assert.equal(tags - before, 1)
})

test('two members compute their shared secret once, for both directions', () => {
  const { suite: watched, asked } = counted('agree')
  const stage = new Stage(3, { suite: watched })
  stage.pass(60_000)
  assert.equal(asked.length, 3 * 2)
})

test('a repeated statement is not decoded again', () => {
  const stage = new Stage(2)
  const { bytes } = stage.node(0).gossip?.record ?? { bytes: new Uint8Array() }
  const [first, second] = [bytes.slice(), bytes.slice()].map((one) =>
    decodeStatement(one, simSuite),
  )
  assert.equal(first, second)
  assert.notEqual(decodeStatement(bytes, realSuite), first)
})

test.run()
