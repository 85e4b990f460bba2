// Goal: a dead node leaves all member tables after a day and stays out, even if members restart. A
// forgotten node is a member again as soon as it makes contact. Method: the simulator, with a day
// shortened to ten minutes.
import assert from 'node:assert/strict'
import { Suspicions } from '../../../agent/src/cluster/gossip/failure/suspicion.ts'
import { type MergerParts, StatementMerger } from '../../../agent/src/cluster/gossip/merge.ts'
import { BurstMode } from '../../../agent/src/cluster/gossip/state/burst-mode.ts'
import { LocalHealth } from '../../../agent/src/cluster/gossip/state/local-health.ts'
import {
  makeStatement,
  type SuspicionStatement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import type { SimNode } from '../sim/node.ts'
import { simSuite } from '../sim/suite.ts'
import { World } from '../sim/world.ts'
import { Bench } from './bench.ts'
import { certificateOf, delegationOf, recordOf, signerOf } from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/tombstones')

const DAY_MS = 600_000
const DAY_S = DAY_MS / 1000
const NODES = 8
const DEAD = 7
/** A death is detected within this time. */
const FOUND_MS = 20_000

const stageOf = (nodes = NODES): Stage => new Stage(nodes, { deadRememberedMs: DAY_MS })

function up(stage: Stage): SimNode[] {
  return stage.world.nodes.filter(({ gossip }) => gossip !== undefined)
}

/** The members that list a node, dead or alive. */
function holders(stage: Stage, index: number): number[] {
  const { id } = stage.node(index)
  return up(stage).flatMap((one) =>
    one.gossip?.memberTable.get(id) === undefined ? [] : [one.index],
  )
}

function areViewsEqual(stage: Stage): boolean {
  return new Set(up(stage).map(({ gossip }) => gossip?.view)).size === 1
}

/** The states that `observer` has reported for a node since `fromMs`. */
function states(stage: Stage, observer: number, of: number, fromMs = 0): string[] {
  const { id } = stage.node(of)
  return stage.world.observed.flatMap(({ atMs, observer: by, event }) =>
    by === observer && atMs >= fromMs && event.kind === 'member' && event.id === id
      ? [event.state]
      : [],
  )
}

for (const [how, end] of [
  ['died', (stage: Stage, node: SimNode) => stage.world.kill(node)],
  ['left', (stage: Stage, node: SimNode) => stage.world.leave(node)],
] as const) {
  test(`a node that ${how} leaves all tables after a day, even if members restart`, () => {
    const stage = stageOf()
    end(stage, stage.node(DEAD))
    const endMs = stage.world.nowMs
    stage.pass(DAY_MS / 2)
    const restarted = stage.node(2)
    stage.world.kill(restarted)
    stage.pass(1000)
    stage.world.start(restarted)
    stage.pass(FOUND_MS)
    assert.deepEqual(holders(stage, DEAD), [0, 1, 2, 3, 4, 5, 6])
    assert.ok(areViewsEqual(stage))
    const settledMs = stage.world.nowMs
    let unequal = 0
    while (stage.world.nowMs < endMs + DAY_MS + FOUND_MS) {
      stage.pass(1000)
      if (!areViewsEqual(stage)) unequal++
    }
    assert.deepEqual(holders(stage, DEAD), [])
    assert.ok(unequal <= 5, `views differed for ${unequal} s`)
    staysOut(stage, settledMs)
  })
}

/** Checks that the node is not reported again and that anti-entropy stops. */
function staysOut(stage: Stage, fromMs: number): void {
  const asked = () =>
    up(stage).map(({ gossip }) => gossip?.traffic.sentMessages.get('buckets') ?? 0)
  const before = asked()
  stage.pass(2 * DAY_MS + FOUND_MS)
  assert.deepEqual(holders(stage, DEAD), [])
  assert.ok(areViewsEqual(stage))
  assert.deepEqual(asked(), before)
  for (const { index } of up(stage)) assert.deepEqual(states(stage, index, DEAD, fromMs), [])
}

/** Two nodes join with a seed that allows one join, so the last node is quarantined. */
function withQuarantined(): Stage {
  const stage = new Stage(NODES - 2, { nodes: NODES, deadRememberedMs: DAY_MS })
  const { cluster } = stage.world
  const one = delegationOf(stage.world, { mostJoins: 1, name: 'one' })
  for (const node of stage.world.nodes.slice(-2)) {
    const certificate = certificateOf(stage.world, node.id, one)
    node.machine.disk.statements = [cluster.credentials.operator, one, certificate]
    stage.world.start(node)
    stage.pass(3000)
  }
  stage.pass(FOUND_MS)
  assert.equal(stage.node(0).gossip?.memberTable.get(stage.node(DEAD).id)?.agreed, 'quarantined')
  return stage
}

test('a quarantined node is forgotten after a silent day, even if members restart', () => {
  const stage = withQuarantined()
  stage.world.kill(stage.node(DEAD))
  stage.pass(DAY_MS / 2)
  stage.world.kill(stage.node(2))
  stage.pass(1000)
  stage.world.start(stage.node(2))
  stage.pass(FOUND_MS)
  assert.deepEqual(holders(stage, DEAD), [0, 1, 2, 3, 4, 5, 6])
  stage.pass(DAY_MS / 2 + 2 * FOUND_MS)
  assert.deepEqual(holders(stage, DEAD), [])
  staysOut(stage, stage.world.nowMs)
})

test('a quarantined node that is running stays listed', () => {
  const stage = withQuarantined()
  stage.pass(1.5 * DAY_MS)
  assert.deepEqual(holders(stage, DEAD), [0, 1, 2, 3, 4, 5, 6, 7])
})

test('gossip about a node that left more than a day ago is ignored', () => {
  const stage = stageOf(4)
  const { dateS } = stage.world
  const past = { status: 'left', leftAt: dateS - DAY_S } as const
  stage.brings(...stage.world.cluster.credentials.admit(stage.node(4).id))
  stage.pass(1000)
  stage.brings(recordOf(stage.world, stage.node(4), past))
  assert.deepEqual(holders(stage, 4), [])
  stage.brings(recordOf(stage.world, stage.node(4), { ...past, leftAt: dateS }))
  assert.deepEqual(holders(stage, 4), [0])
})

test('a node that forgets early because of a fast clock does not refetch the record', () => {
  const stage = stageOf()
  const fast = stage.node(1)
  stage.world.setClock(fast, 1, DAY_MS / 4000)
  stage.world.kill(stage.node(DEAD))
  stage.pass(0.8 * DAY_MS)
  const pulls = fast.gossip?.traffic.sentMessages.get('pull')
  assert.ok(!holders(stage, DEAD).includes(fast.index))
  assert.equal(holders(stage, DEAD).length, NODES - 2)
  stage.pass(0.1 * DAY_MS)
  assert.equal(fast.gossip?.traffic.sentMessages.get('pull'), pulls)
  stage.pass(0.1 * DAY_MS + FOUND_MS)
  assert.deepEqual(holders(stage, DEAD), [])
  assert.ok(areViewsEqual(stage))
})

test('a node that forgot early because of a wrong clock relearns the member as dead', () => {
  const stage = stageOf()
  const wrong = stage.node(1)
  for (const end of ['kill', 'leave'] as const) stage.world[end](stage.node(end === 'kill' ? 7 : 6))
  stage.pass(FOUND_MS)
  stage.world.setClock(wrong, 1, 365 * 86_400)
  stage.pass(FOUND_MS)
  assert.equal(stage.node(1).gossip?.memberTable.size, NODES - 2)
  stage.world.setClock(wrong, 1, 0)
  const rightMs = stage.world.nowMs
  stage.pass(FOUND_MS)
  assert.ok(areViewsEqual(stage))
  assert.equal(stage.node(1).gossip?.memberTable.size, NODES)
  assert.deepEqual(states(stage, 1, 7, rightMs), ['dead'])
  assert.deepEqual(states(stage, 1, 6, rightMs), ['left'])
})

test('a live member that was forgotten too early refutes its death, even indirectly', () => {
  const stage = stageOf()
  stage.world.network.split([1], [0, 2, 3, 4, 5, 6, 7])
  stage.pass(FOUND_MS)
  stage.world.setClock(stage.node(1), 1, 365 * 86_400)
  stage.pass(5000)
  assert.equal(stage.node(1).gossip?.memberTable.size, 1)
  stage.world.setClock(stage.node(1), 1, 0)
  stage.world.network.heal()
  stage.world.network.split([1], [7])
  stage.pass(40_000)
  assert.equal(stage.listed(1), NODES)
  assert.ok(areViewsEqual(stage))
})

test('a node that was forgotten is a member again at once when it starts', () => {
  const stage = stageOf(4)
  stage.world.kill(stage.node(3))
  stage.pass(DAY_MS + FOUND_MS)
  assert.deepEqual(holders(stage, 3), [])
  stage.world.start(stage.node(3))
  stage.pass(3000)
  assert.deepEqual(
    [0, 1, 2, 3].map((index) => stage.listed(index)),
    [4, 4, 4, 4],
  )
  assert.ok(areViewsEqual(stage))
})

for (const [how, days] of [
  ['a little', 1.1],
  ['much', 2.5],
] as const) {
  test(`both halves of a split of ${how} more than a day are one cluster soon after it`, () => {
    const stage = stageOf()
    stage.world.network.split([0, 1, 2, 3, 8], [4, 5, 6, 7])
    stage.pass(days * DAY_MS)
    assert.equal(holders(stage, 4).includes(0), false)
    stage.world.network.heal()
    // They find each other through beacons, which are sent every 30 s.
    stage.pass(40_000)
    for (const { index } of up(stage)) assert.equal(stage.listed(index), NODES)
    assert.ok(areViewsEqual(stage))
  })
}

test('a forgotten node returns through gossip to members that cannot reach it', () => {
  const stage = stageOf()
  stage.world.network.split([0, 1, 2, 3, 8], [4, 5, 6, 7])
  stage.pass(1.1 * DAY_MS)
  stage.world.network.heal()
  stage.world.network.split([0], [4])
  stage.pass(40_000)
  assert.equal(stage.listed(0), NODES)
  assert.equal(stage.listed(4), NODES)
})

test('a node that slept through a death does not revive the member, and forgets it', () => {
  const stage = stageOf()
  const [sleeper, dead] = [stage.node(6), stage.node(DEAD)]
  stage.world.freeze(sleeper)
  stage.pass(5000)
  stage.world.kill(dead)
  stage.pass(1.3 * DAY_MS)
  assert.equal(sleeper.gossip?.memberTable.get(dead.id)?.agreed, 'good')
  const awakeMs = stage.world.nowMs
  stage.world.thaw(sleeper)
  stage.pass(60_000)
  assert.deepEqual(holders(stage, DEAD), [])
  assert.equal(stage.listed(0), NODES - 1)
  assert.ok(areViewsEqual(stage))
  for (const index of [0, 1, 2, 3, 4, 5]) {
    assert.deepEqual(states(stage, index, DEAD, awakeMs), [])
  }
})

test("another member's gossip does not revive a forgotten node", () => {
  const stage = stageOf(4)
  const record = stage.node(3).gossip?.record
  assert.ok(record)
  stage.world.kill(stage.node(3))
  stage.pass(DAY_MS + FOUND_MS)
  stage.brings(record)
  stage.pass(DAY_MS / 2)
  assert.deepEqual(holders(stage, 3), [])
})

/** Kills a node whose first accusation has the given date. */
function dieWithDate(since: (dateS: number) => number): Stage {
  const stage = stageOf()
  const { boot = 0, incarnation = 0 } = stage.node(DEAD).gossip?.record.body ?? {}
  stage.world.kill(stage.node(DEAD))
  const lie = stage.accusation(1, DEAD, { boot, incarnation }, since(stage.world.dateS))
  for (const { index } of up(stage)) {
    stage.world.input(stage.node(index), { kind: 'statements', statements: [lie] })
  }
  stage.pass(FOUND_MS)
  return stage
}

for (const [name, since] of [
  ['long ago', () => 0],
  ['in a year', (dateS: number) => dateS + 365 * 86_400],
] as const) {
  test(`one accuser that dates a death ${name} does not change when it is forgotten`, () => {
    const stage = dieWithDate(since)
    stage.pass(DAY_MS - 3 * FOUND_MS)
    assert.equal(holders(stage, DEAD).length, NODES - 1)
    assert.equal(stage.node(0).gossip?.memberTable.get(stage.node(DEAD).id)?.agreed, 'dead')
    stage.pass(3 * FOUND_MS)
    assert.deepEqual(holders(stage, DEAD), [])
  })
}

/** The date in the first node's accusation of the last, after others accused it with `dates`. */
function dateToldAfter(...dates: readonly number[]): number | undefined {
  const bench = new Bench(8)
  const world = new World({ seed: 3, nodes: 8 })
  const signer = (index: number) => signerOf(world, world.node(index).machine.seed)
  const subject = bench.member(7)
  const { boot, incarnation } = subject.record.body
  const said: SuspicionStatement[] = []
  const burst = new BurstMode(bench.runtime, bench.memberTable)
  const suspicions = new Suspicions(
    bench.runtime,
    bench.memberTable,
    new LocalHealth(),
    burst,
    bench.member(0).id,
    {
      dateS: () => 1000,
      confirm: noted,
      died: noted,
      changed: noted,
    },
  )
  for (const [index, since] of dates.entries()) {
    const accuser = bench.member(index + 1).id
    const body = { accuser, subject: subject.id, boot, incarnation, since }
    const statement = makeStatement('accusation', body, signer(index + 1), simSuite)
    suspicions.add(subject, statement)
  }
  const parts = {
    runtime: bench.runtime,
    signer: signer(0),
    self: { id: bench.member(0).id },
    admission: { dateS: 1000 },
    suspicions,
    broadcasts: { add: (statement: SuspicionStatement) => said.push(statement) },
  }
  new StatementMerger(parts as unknown as MergerParts).accuse(subject)
  return said[0]?.body.since
}

function noted(): void {
  // Intentionally empty.
}

test('an accuser copies a date that two others support, or else uses its own', () => {
  assert.equal(dateToldAfter(), 1000)
  assert.equal(dateToldAfter(10), 1000)
  assert.equal(dateToldAfter(10, 700), 700)
  assert.equal(dateToldAfter(800, 10, 700), 700)
  assert.equal(dateToldAfter(10, 5000), 1000)
})

test('the two oldest dates count, however many others arrived first', () => {
  assert.equal(dateToldAfter(700, 700, 700, 700, 10, 20), 20)
  assert.equal(dateToldAfter(10, 700, 700, 700, 700, 20), 20)
  assert.equal(dateToldAfter(700, 700, 700, 700, 10), 700)
})

test('all forget a member together that died while the clocks of some were years behind', () => {
  const stage = stageOf()
  stage.world.passWeeks(4)
  const behind = [1, 2].map((index) => stage.node(index))
  for (const node of behind) stage.world.setClock(node, 1, -10 * 365 * 86_400)
  stage.world.kill(stage.node(DEAD))
  stage.pass(FOUND_MS)
  for (const node of behind) stage.world.setClock(node, 1, 0)
  stage.pass(FOUND_MS)
  assert.ok(areViewsEqual(stage), `held by ${holders(stage, DEAD).join()}`)
})

test('a node whose death two accusers backdate is forgotten until it makes contact', () => {
  const stage = stageOf()
  const victim = stage.node(DEAD)
  const { boot = 0, incarnation = 0 } = victim.gossip?.record.body ?? {}
  stage.world.network.split([0, 1, 2, 3, 4, 5, 6, 8], [DEAD])
  const date = stage.world.dateS - 2 * DAY_S
  const lies = [1, 2].map((by) => stage.accusation(by, DEAD, { boot, incarnation }, date))
  for (const { index } of up(stage)) {
    if (index === DEAD) continue
    stage.world.input(stage.node(index), { kind: 'statements', statements: lies })
  }
  stage.pass(5000)
  assert.deepEqual(holders(stage, DEAD), [DEAD])
  stage.world.network.heal()
  stage.pass(40_000)
  for (const { index } of up(stage)) assert.equal(stage.listed(index), NODES)
})

test.run()
