// However the lease moves, two nodes never run a service at once, and a lease that only flaps
// restarts nothing. The nodes share a manual clock; their guards end at the deadline, as the real
// one does.
import assert from 'node:assert/strict'
import { HOLD_MS } from '../../../agent/src/cluster/election/config.ts'
import { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import type { RunningGuard } from '../../../agent/src/cluster/leader/guard.ts'
import { Leadership, type Lease, waitMs } from '../../../agent/src/cluster/leader/leadership.ts'
import type { NodeId } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'

const STARTING = 'starting'
const test = suite('cluster/leader/leadership')

const FAILOVER_MS = 10_000
const SPEC = { units: ['a.service'], state: [], address: undefined }

interface Node {
  readonly id: NodeId
  readonly leadership: Leadership
  isPresent: boolean
  signs?: { silenceMs: number; isSuspect: boolean }
  isApplied: boolean
  failure: string | undefined
  isRunning: boolean
}

class World {
  readonly clock = handClock()
  readonly nodes = ['a', 'b', 'c'].map((name) => this.#node(name)) as [Node, Node, Node]
  readonly starts: string[] = []
  readonly moves: string[] = []
  readonly kept: number[] = []
  isOff = false
  isOnProbation = false
  maxAtOnce = 0
  startTimeoutMs: number | undefined
  #holder: Node | undefined
  #term = 0

  /** The lease before ends at this moment, which is the worst that elections allow. */
  elect(node: Node | undefined): void {
    const before = this.#holder
    this.#holder = node
    if (node !== undefined) this.#term++
    if (node !== before) before?.leadership.leaseEnded()
    node?.leadership.look()
  }

  /** As `elect`, after the time for which the holder believes its last renewal. */
  async lapse(): Promise<void> {
    this.elect(undefined)
    await this.clock.pass(HOLD_MS)
  }

  #guard(node: Node, firstMs: number): RunningGuard {
    const { promise: ended, resolve } = Promise.withResolvers<string>()
    const end = (): void => {
      cancel()
      if (!isOver) node.isRunning = false
      isOver = true
      resolve('ended')
    }
    let isOver = false
    let cancel = this.clock.after(firstMs - this.clock.now(), end)
    node.isRunning = true
    this.starts.push(node.id)
    this.maxAtOnce = Math.max(this.maxAtOnce, this.nodes.filter((each) => each.isRunning).length)
    const extend = (deadlineMs: number): void => {
      cancel()
      cancel = this.clock.after(deadlineMs - this.clock.now(), end)
    }
    return {
      ended,
      extend,
      failure: () => node.failure,
      isStarting: () => node.failure === STARTING,
      stop: async () => end(),
      kill: end,
    }
  }

  #node(id: NodeId): Node {
    const { clock } = this
    const lease = (): Lease | undefined =>
      this.#holder === node
        ? {
            term: this.#term,
            untilMs: clock.now() + HOLD_MS,
            wasMoved: false,
            isOnProbation: this.isOnProbation,
          }
        : undefined
    const claims = () =>
      this.nodes.flatMap(({ id: other, leadership: { claim }, isPresent, signs }) =>
        other === id || claim === undefined ? [] : [{ ...claim, id: other, isPresent, ...signs }],
      )
    const leadership = new Leadership({
      clock,
      now: () => clock.now(),
      self: id,
      log: () => undefined,
      lease,
      view: () =>
        this.isOff
          ? undefined
          : {
              spec: SPEC,
              failoverAfterMs: FAILOVER_MS,
              startTimeoutMs: this.startTimeoutMs,
              candidates: this.nodes.map((each) => each.id),
              claims: claims(),
              isApplied: node.isApplied,
            },
      move: (to) => void this.moves.push(`${id}>${to}`),
      onChange: () => undefined,
      guard: (_spec, _restore, deadlineMs) => this.#guard(node, deadlineMs),
      state: {
        prepare: async () => undefined,
        replicate: async () => undefined,
        keepLast: async (term) => void this.kept.push(term),
        copies: 1,
      },
    })
    const node: Node = {
      id,
      leadership,
      isPresent: true,
      isApplied: true,
      failure: undefined,
      isRunning: false,
    }
    return node
  }
}

async function led(world = new World()): Promise<World> {
  world.elect(world.nodes[0])
  await world.clock.pass(2000)
  assert.deepEqual(world.starts, ['a'])
  return world
}

test('a successor starts when its wait ends, also between two ticks', async () => {
  const world = await led()
  const [a, b] = world.nodes
  a.isPresent = false
  world.elect(b)
  await world.clock.pass(100)
  b.leadership.look()
  await world.clock.pass(waitMs(FAILOVER_MS) - 101)
  assert.deepEqual(world.starts, ['a'])
  await world.clock.pass(1)
  assert.deepEqual(world.starts, ['a', 'b'])
})

test('a leader starts only once the playbook has succeeded there', async () => {
  const world = new World()
  const [a] = world.nodes
  a.isApplied = false
  world.elect(a)
  await world.clock.pass(60_000)
  assert.deepEqual([world.starts, a.leadership.claim?.phase], [[], 'starting'])
  a.isApplied = true
  await world.clock.pass(1000)
  assert.deepEqual(world.starts, ['a'])
})

test('the leader of a role that is switched off keeps its last snapshot, without a lease', async () => {
  const world = await led()
  world.elect(undefined)
  world.isOff = true
  await world.clock.pass(1500)
  assert.deepEqual([world.nodes[0].isRunning, world.kept], [false, [1]])
})

test('a lease on probation makes no claim, but keeps a running service alive', async () => {
  const world = new World()
  const [a] = world.nodes
  world.isOnProbation = true
  world.elect(a)
  await world.clock.pass(4000)
  assert.equal(a.leadership.claim, undefined)
  world.isOnProbation = false
  await world.clock.pass(1000)
  world.isOnProbation = true
  await world.clock.pass(60_000)
  assert.deepEqual([world.starts, a.isRunning], [['a'], true])
})

test('new terms and short gaps in the lease restart nothing', async () => {
  const world = await led()
  for (let flap = 0; flap < 65; flap++) {
    if (flap % 2 === 0) await world.lapse()
    world.elect(world.nodes[0])
    await world.clock.pass(3000)
  }
  assert.deepEqual([world.starts, world.nodes[0].leadership.claim?.term], [['a'], 66])
})

test('another node that is elected while the leader runs hands the role back', async () => {
  const world = await led()
  const [a, b] = world.nodes
  await world.lapse()
  world.elect(b)
  assert.deepEqual([world.moves, b.leadership.claim], [['b>a'], undefined])
  world.elect(a)
  await world.clock.pass(60_000)
  assert.deepEqual([world.starts, a.isRunning], [['a'], true])
})

test('after a silent leader the next one waits, and after an orderly stop it does not', async () => {
  const world = await led()
  const [a, b, c] = world.nodes
  a.isPresent = false
  await world.lapse()
  world.elect(b)
  await world.clock.pass(waitMs(FAILOVER_MS) - 300)
  assert.deepEqual([a.isRunning, b.isRunning], [false, false])
  await world.clock.pass(600)
  assert.equal(b.isRunning, true)
  await b.leadership.stepDown(c.id)
  world.elect(c)
  await world.clock.pass(600)
  assert.deepEqual([world.starts, world.moves, world.maxAtOnce], [['a', 'b', 'c'], ['b>c'], 1])
})

test('a leader whose service stays unready gives the role to the next candidate', async () => {
  const world = await led()
  const [a] = world.nodes
  a.failure = 'no answer'
  await world.clock.pass(30_000)
  assert.deepEqual([a.isRunning, a.leadership.claim?.message], [true, 'no answer'])
  await world.clock.pass(32_000)
  assert.deepEqual([a.isRunning, world.moves], [false, ['a>b']])
})

test('units have ten minutes or start_timeout to start, but one to recover from a failure', async () => {
  for (const [failure, startTimeoutMs, limitMs] of [
    [STARTING, undefined, 600_000],
    [STARTING, 900_000, 900_000],
    ['a.service is not active', 900_000, 60_000],
  ] as const) {
    const world = await led(Object.assign(new World(), { startTimeoutMs }))
    const [a] = world.nodes
    a.failure = failure
    await world.clock.pass(limitMs - 2000)
    const message = failure === STARTING ? undefined : failure
    assert.deepEqual([a.isRunning, a.leadership.claim?.message], [true, message])
    await world.clock.pass(5000)
    assert.deepEqual([a.isRunning, world.moves], [false, ['a>b']])
  }
})

test('under leases that move at random, with wrong views of who is up, one node runs at most', async () => {
  let starts = 0
  for (let seed = 1; seed <= 30; seed++) {
    const [world, prng] = [new World(), new Prng(seed)]
    for (let step = 0; step < 40; step++) {
      for (const node of world.nodes) node.isPresent = prng.below(3) === 0
      await world.lapse()
      world.elect(world.nodes[prng.below(3)])
      await world.clock.pass(prng.below(1.5 * FAILOVER_MS))
    }
    assert.equal(world.maxAtOnce, 1, `seed ${seed}`)
    starts += world.starts.length
  }
  assert.ok(starts > 100, `${starts} starts`)
})

test('the role is offered back to a silent leader only if it stays unsuspected', async () => {
  for (const isSuspect of [true, false]) {
    const world = await led()
    world.nodes[0].signs = { silenceMs: 60_000, isSuspect }
    world.elect(world.nodes[1])
    await world.clock.pass(1500)
    assert.equal(world.moves.length, 0)
    await world.clock.pass(1000)
    assert.equal(world.moves[0], isSuspect ? undefined : 'b>a')
  }
})

test.run()
