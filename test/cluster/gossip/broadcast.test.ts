// Goal: a burst of updates reaches all members in few datagrams and does not delay urgent ones.
// Method: single gossip components, and the simulator.
import assert from 'node:assert/strict'
import { Broadcasts } from '../../../agent/src/cluster/gossip/spread/broadcast.ts'
import { BurstMode } from '../../../agent/src/cluster/gossip/state/burst-mode.ts'
import { packedBy } from '../../../agent/src/cluster/gossip/state/packing.ts'
import { Timers } from '../../../agent/src/cluster/gossip/state/timers.ts'
import { keyOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { suite } from '../../harness.ts'
import type { SimNode } from '../sim/node.ts'
import { World } from '../sim/world.ts'
import { Bench } from './bench.ts'
import { revocationOf } from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/broadcast')

const NODES = 60

class RumourBench extends Bench {
  readonly broadcasts: Broadcasts

  constructor() {
    super(NODES)
    this.broadcasts = new Broadcasts(
      this.runtime,
      this.memberTable,
      new BurstMode(this.runtime, this.memberTable),
    )
  }

  /** Starts a burst by broadcasting the records of all but the first twenty members. */
  burst(): void {
    for (const { record } of this.members.slice(20)) this.broadcasts.add(record)
  }

  /** How often a member's record was sent. */
  timesTold(index: number): number {
    const { record } = this.member(index)
    return this.told.filter(
      ({ message }) => message.type === 'statements' && message.statements.includes(record),
    ).length
  }
}

/** The traffic that a late joiner causes. */
interface Late {
  /** The datagrams that it sends in the half second that it needs to learn all members. */
  readonly datagrams: number
  /** The receipts that each member sends within a second, starting with the one that it asks. */
  readonly receipts: readonly number[]
  /** The records that it sends within five seconds. */
  readonly records: number
}

/** Starts one more node in a converged cluster. */
function startLate(seed: number): Late {
  const world = new World({ seed, nodes: NODES, hasNoBeacons: true })
  const [late, ...others] = world.nodes.toReversed()
  assert.ok(late)
  for (const node of others) world.start(node)
  world.run(120_000)
  const before = world.nodes.map(receiptsTold)
  world.start(late)
  const startMs = world.nowMs
  world.run(startMs + 500)
  assert.equal(late.gossip?.memberTable.living().length, NODES - 1)
  const datagrams = late.sentDatagrams
  world.run(startMs + 1000)
  const receipts = world.nodes.map((node, at) => receiptsTold(node) - (before[at] ?? 0))
  world.run(startMs + 5000)
  const records = late.gossip?.traffic.sentStatements.get('record') ?? 0
  return { datagrams, receipts, records }
}

/** These clusters take long to converge, so the tests share the results. */
let seen: readonly Late[] | undefined
const allLate = (): readonly Late[] => (seen ??= [1, 2, 3].map(startLate))

function receiptsTold({ gossip }: SimNode): number {
  return gossip?.traffic.sentStatements.get('receipt') ?? 0
}

function comparisons({ nodes }: World): number {
  return nodes.reduce(
    (sum, { gossip }) => sum + (gossip?.traffic.sentMessages.get('buckets') ?? 0),
    0,
  )
}

test('in a burst updates are batched, but a refutation is not', () => {
  const bench = new RumourBench()
  bench.burst()
  bench.broadcasts.add(bench.member(1).record)
  bench.broadcasts.add(bench.member(2).record, undefined, 'urgent')
  bench.pass(20)
  assert.equal(bench.timesTold(1), 0)
  assert.ok(bench.timesTold(2) > 0)
  bench.pass(1000)
  assert.ok(bench.timesTold(1) > 0)
})

test('in a burst a revocation is sent at once and relayed', () => {
  const bench = new RumourBench()
  bench.burst()
  const { credentials } = bench.world.cluster
  const target = { kind: 'node', key: keyOf(bench.member(1).id) } as const
  const revocation = revocationOf(bench.world, credentials.operatorSecret, target)
  bench.broadcasts.add(revocation, bench.member(2).id)
  bench.pass(20)
  assert.ok(
    bench.told.some(
      ({ message }) => message.type === 'statements' && message.statements.includes(revocation),
    ),
  )
})

test('a revocation reaches all members at once during a mass start', () => {
  const world = new World({ seed: 5, nodes: 40 })
  for (const node of world.nodes) world.start(node)
  world.run(1500)
  const [first, ...others] = world.nodes
  const lost = others.pop()
  assert.ok(first && lost)
  const target = { kind: 'node', key: keyOf(lost.id) } as const
  const revocation = revocationOf(world, world.cluster.credentials.operatorSecret, target)
  world.input(first, { kind: 'statements', statements: [revocation] })
  world.run(1650)
  const isOut = ({ gossip }: SimNode): boolean => gossip?.memberTable.get(lost.id) === undefined
  assert.equal(others.filter(isOut).length, others.length)
})

test('a low rate of updates sustains a burst', () => {
  const bench = new RumourBench()
  bench.burst()
  bench.pass(3000)
  for (const index of [1, 2, 3, 4]) bench.broadcasts.add(bench.member(index).record)
  bench.pass(3010)
  bench.broadcasts.add(bench.member(5).record)
  bench.pass(20)
  assert.equal(bench.timesTold(5), 0)
})

test('a refutation does not wait for the next batch', () => {
  const bench = new RumourBench()
  bench.burst()
  bench.pass(300)
  bench.broadcasts.add(bench.member(2).record, undefined, 'urgent')
  bench.pass(20)
  assert.ok(bench.timesTold(2) > 0)
})

test('in a burst only the originator broadcasts a statement', () => {
  const bench = new RumourBench()
  bench.burst()
  bench.broadcasts.add(bench.member(1).record, bench.member(1).id)
  bench.broadcasts.add(bench.member(2).record)
  bench.pass(2000)
  assert.equal(bench.timesTold(1), 0)
  assert.equal(bench.timesTold(2), 3)
})

test.campaign(
  'a late joiner learns all members in half a second, and sends few datagrams to do so',
  () => {
    for (const { datagrams } of allLate())
      assert.ok(datagrams < NODES / 2, `${datagrams} datagrams`)
  },
)

test.campaign(
  'a late joiner receives each statement once, from one member, in any arrival order',
  () => {
    for (const { receipts } of allLate()) {
      const [first = 0, ...others] = receipts
      // Two receipts per member. The others relay only the new node's receipts.
      assert.ok(first < 2.5 * NODES, `${first} receipts told by the first`)
      assert.ok(Math.max(...others) < NODES / 3, `${Math.max(...others)} told by another`)
    }
  },
)

test('a late joiner does not rebroadcast its initial sync', () => {
  for (const { records } of allLate()) assert.ok(records < NODES / 2, `${records} records told`)
})

test('no sync starts over a difference that a broadcast in transit will resolve', () => {
  const world = new World({ seed: 1, nodes: NODES })
  for (const node of world.nodes) world.start(node)
  world.run(120_000)
  const before = comparisons(world)
  for (const subject of world.nodes.slice(0, 10)) {
    world.input(subject, { kind: 'publish', localFields: { roles: ['new'] } })
    world.run(world.nowMs + 5000)
    for (const { gossip } of world.nodes) {
      assert.deepEqual(gossip?.memberTable.get(subject.id)?.record.body.roles, ['new'])
    }
  }
  assert.equal(comparisons(world), before)
})

test.campaign('updates missed in a burst are mostly requested a second after it', () => {
  const knowing = [1, 2, 3, 4, 5, 6, 7, 8].filter((seed) => {
    const world = new World({ seed, nodes: NODES })
    for (const node of world.nodes) world.start(node)
    world.run(300)
    const [subject, missed] = [world.node(0), world.node(NODES - 1)]
    world.network.deaf.set(missed.index, 1)
    world.input(subject, { kind: 'publish', localFields: { roles: ['new'] } })
    world.run(600)
    world.network.heal()
    world.run(2000)
    return missed.gossip?.memberTable.get(subject.id)?.record.body.roles[0] === 'new'
  })
  assert.ok(knowing.length > 4, `only seeds ${knowing.join()}`)
})

test('small items fill the gaps that large ones leave', () => {
  const sizes = [132, 460, 132, 460, 132, 460, 132, 460, 132, 460, 132, 460]
  const datagrams = packedBy(sizes, (bytes) => bytes)
  assert.equal(datagrams.length, 4)
  for (const one of datagrams) assert.ok(one.reduce((sum, bytes) => sum + bytes, 0) <= 1200)
  assert.equal(datagrams.flat().length, sizes.length)
})

test('a node that has just started puts nobody on probation', () => {
  const stage = new Stage(4)
  const killed = stage.node(3)
  stage.world.freeze(killed)
  stage.pass(12_000)
  assert.equal(stage.listed(0), 3)
  stage.world.thaw(killed)
  stage.pass(5000)
  assert.equal(stage.listed(0), 4)
})

test('a flapping node is usable at once, but reported alive only after probation', () => {
  const stage = new Stage(5)
  stage.pass(60_000)
  const flapping = stage.node(4)
  stage.world.freeze(flapping)
  stage.pass(12_000)
  const thawedMs = stage.world.nowMs
  stage.world.thaw(flapping)
  stage.pass(5000)
  const heard = (kind: string): number => {
    const since = stage.world.observed.filter(({ atMs }) => atMs > thawedMs)
    const observers = since.flatMap(({ observer, event }) => {
      const isOfIt = event.kind === kind && 'id' in event && event.id === flapping.id
      return isOfIt && observer !== flapping.index ? observer : []
    })
    return new Set(observers).size
  }
  for (const { gossip } of [0, 1, 2, 3].map((index) => stage.node(index))) {
    const member = gossip?.memberTable.get(flapping.id)
    assert.equal(member && gossip?.stateOf(member), 'alive')
  }
  // Without `updated` events, coordinators and members would disagree on a play's hosts.
  assert.deepEqual([heard('updated'), heard('member')], [4, 0])
  stage.pass(30_000)
  assert.equal(heard('member'), 4)
})

test('a node that keeps alternating 20 s up and 20 s deaf is reported dead once', () => {
  // With these seeds, detecting the next outage takes five seconds.
  for (const seed of [4, 13]) {
    const world = new World({ seed, nodes: 10 })
    for (const node of world.nodes) world.start(node)
    world.run(60_000)
    world.observed.length = 0
    for (let round = 0; round < 3; round++) {
      world.network.deaf.set(9, 1)
      world.run(world.nowMs + 20_000)
      world.network.heal()
      world.run(world.nowMs + 20_000)
    }
    const { id } = world.node(9)
    const deaths = world.observed.filter(({ event, observer }) => {
      return observer === 0 && event.kind === 'member' && event.id === id && event.state === 'dead'
    })
    assert.equal(deaths.length, 1, `seed ${seed}`)
  }
})

test('rescheduling a timer repeatedly does not grow the heap', () => {
  const timers = new Timers()
  for (let at = 0; at < 10_000; at++) timers.set('moved', 20_000 - at, () => undefined)
  assert.ok(timers.size < 100, `${timers.size} entries`)
  assert.equal(timers.nextMs(), 10_001)
})

test.run()
