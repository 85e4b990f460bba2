// Goal: a cluster keeps working as it grows from one node to five and shrinks back. Each role has a
// coordinator except during failover, and the number of voters fits the size. Method: simulator
// seeds that remove the coordinator, another voter and a non-voter in turn.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { seed as SEED } from '../../seed.ts'
import { ElectionWorld, type SimVoter } from './world.ts'

const test = suite('cluster/election/growth')

const SEEDS = Array.from({ length: 12 }, (_, index) => SEED + index)
/** The expected number of voters, indexed by the number of members. */
const VOTERS = [0, 1, 1, 3, 3, 5]
/**
 * docs/operate/nodes.md has it. The longest time without a coordinator in 1,200 seeds was
 * 3.1 s where members left, each the moment after another, and 6.5 s where they died.
 */
const MAX_VACANT_MS = 8000
/** 3 s of stable membership, up to 2 s until the proposal, and a joint phase of 3.4 s. */
const JOINED_MS = 10_000
/** A death is detected after 4 s, and the voter change above starts 10 s later. */
const REPLACED_MS = 20_000
/** The voter change above, plus an election if the voters' coordinator has left. */
const LEFT_MS = 15_000
const TICK_MS = 20

class Cluster {
  readonly world: ElectionWorld
  /** When each role last had a coordinator. */
  readonly #heldMs = new Map<string, number>()
  /** The command that reproduces a failure. */
  readonly #again: string

  /** Starts with one node and grows to `nodes`. */
  constructor(seed: number, nodes: number) {
    this.#again = `again: SEED=${seed} make test FILE=test/cluster/election/growth.test.ts`
    this.world = new ElectionWorld({ seed, nodes })
    // A joining node must not replace the cluster's voter history.
    this.world.onEvent = (_, { kind }) => assert.notEqual(kind, 'history', this.#again)
    for (const node of this.world.nodes) {
      this.world.start(node)
      this.run(JOINED_MS)
      this.look()
    }
  }

  get members(): SimVoter[] {
    return this.world.nodes.filter(({ election }) => election !== undefined)
  }

  holder(role: string): SimVoter | undefined {
    return this.members.find((node) => this.world.holds(node, role))
  }

  isVoter({ id }: SimVoter): boolean {
    return this.members[0]?.election?.voterSets.current?.voters.includes(id) === true
  }

  /** Runs for up to `maxMs` plus a second, checking that no role is vacant for long. */
  run(maxMs: number, isOver = () => false): void {
    const { world } = this
    const endMs = world.nowMs + maxMs + world.prng.below(1000)
    while (world.nowMs < endMs && !isOver()) {
      world.run(world.nowMs + TICK_MS)
      for (const role of ['voters', ...world.roles.map(({ name }) => name)]) {
        const isHeld = this.holder(role) !== undefined
        if (isHeld || !this.#heldMs.has(role)) this.#heldMs.set(role, world.nowMs)
        const vacantMs = world.nowMs - (this.#heldMs.get(role) ?? 0)
        assert.ok(vacantMs <= MAX_VACANT_MS, `${role} has no coordinator; ${this.#again}`)
      }
    }
  }

  /** Checks that all members agree on the voters, and on their number, with as many live as can be. */
  look(wanted = VOTERS[this.members.length] ?? 0): void {
    const { members } = this
    const sets = members.map(({ election }) => election?.voterSets.current?.voters ?? [])
    const there = members.filter((node) => this.isVoter(node)).length
    const seen = [new Set(sets.map(String)).size, sets[0]?.length, there]
    assert.deepEqual(seen, [1, wanted, Math.min(wanted, members.length)], this.#again)
  }

  /** Picks by `turn` among the voters' coordinator, another voter and a non-voter, if present. */
  chosen(turn: number): SimVoter {
    const holder = this.holder('voters')
    const others = this.members.filter((node) => node !== holder)
    const voter = others.find((node) => this.isVoter(node))
    const kinds = [holder, voter, others.find((node) => !this.isVoter(node))]
    const [node] = [0, 1, 2].flatMap((step) => kinds[(turn + step) % kinds.length] ?? [])
    assert.ok(node !== undefined)
    return node
  }

  /** Makes a node leave once it has been replaced as a voter. */
  leave(node: SimVoter): void {
    this.world.input(node, { kind: 'leave' })
    this.run(LEFT_MS, () => node.election === undefined)
    assert.equal(node.election, undefined, this.#again)
  }
}

test('from one node to five and back there is a coordinator, whoever leaves', () => {
  for (const seed of SEEDS) {
    const cluster = new Cluster(seed, 5)
    // Each leaves as soon as the previous one is gone.
    for (let turn = seed; cluster.members.length > 1; turn++) {
      cluster.leave(cluster.chosen(turn))
      cluster.look()
    }
    cluster.run(REPLACED_MS)
  }
})

test('from five nodes to two there is a coordinator, whoever dies, and three voters stay', () => {
  for (const seed of SEEDS) {
    const cluster = new Cluster(seed, 5)
    for (let turn = seed; cluster.members.length > 2; turn++) {
      cluster.world.kill(cluster.chosen(turn))
      cluster.run(REPLACED_MS)
      cluster.look(3)
    }
  }
})

test('an absent voter keeps its seat when the others restart, until one of them leaves', () => {
  const cluster = new Cluster(SEED, 3)
  const { world } = cluster
  const [, ...others] = world.nodes
  for (const node of world.nodes) world.kill(node)
  for (const node of others) world.start(node)
  world.run(world.nowMs + 2 * REPLACED_MS)
  cluster.look(3)
  cluster.leave(cluster.chosen(0))
  cluster.look()
})

test('of five nodes three may leave at once', () => {
  const cluster = new Cluster(SEED, 5)
  const leaving = cluster.members.slice(0, 3)
  for (const node of leaving) cluster.world.input(node, { kind: 'leave' })
  cluster.run(REPLACED_MS)
  assert.equal(cluster.members.length, 2)
  cluster.look()
})

test('the only voter of two nodes hands over its seat when it leaves', () => {
  const cluster = new Cluster(SEED, 2)
  const [voter, other] = [true, false].map((votes) =>
    cluster.members.find((node) => cluster.isVoter(node) === votes),
  )
  assert.ok(voter !== undefined && other !== undefined)
  cluster.leave(voter)
  assert.ok(cluster.isVoter(other))
  cluster.run(REPLACED_MS)
})

test('elections stop while the only voter of two nodes is down', () => {
  const cluster = new Cluster(SEED, 2)
  const { world } = cluster
  const voter = cluster.members.find((node) => cluster.isVoter(node))
  assert.ok(voter !== undefined)
  world.kill(voter)
  world.run(world.nowMs + REPLACED_MS)
  assert.equal(cluster.holder('voters'), undefined)
  world.start(voter)
  world.run(world.nowMs + MAX_VACANT_MS)
  assert.ok(cluster.holder('voters') !== undefined)
  cluster.look()
})

test.run()
