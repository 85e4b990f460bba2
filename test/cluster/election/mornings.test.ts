// Goal: however a room was switched off, it elects again with any one machine missing. Method:
// simulated members go off in a random order, at random intervals, by a shutdown or a power cut.
// All but a random one return, under the checkers of the fault simulation.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { seed as SEED } from '../../seed.ts'
import { CHECKERS, type Checker } from './checkers.ts'
import { ElectionWorld, type SimVoter } from './world.ts'

const test = suite('cluster/election/mornings')

const SAFETY = ['leases', 'terms', 'fences', 'successions']
/** From a power cut of the whole room to longer than the replacement of a voter. */
const MAX_GAPS_MS = [100, 5000, 15_000, 40_000]
const MAX_START_GAP_MS = 2000
const ELECTED_MS = 120_000
const TICK_MS = 200
const DAYS = 3

class Room {
  readonly world: ElectionWorld
  readonly #checkers = CHECKERS.map((make) => make()).filter(({ name }) => SAFETY.includes(name))
  readonly #again: string

  constructor(seed: number, nodes: number) {
    const world = new ElectionWorld({ seed, nodes, expected: nodes })
    this.world = world
    this.#again = `${nodes} nodes; again: SEED=${seed} make test FILE=test/cluster/election/mornings.test.ts`
    world.onEvent = (node, event) => this.#check((each) => each.event?.(world, node, event))
    world.onAct = (acted) => this.#check((each) => each.acted?.(world, acted))
  }

  get #isLed(): boolean {
    const { nodes, roles } = this.world
    return roles.every(({ name }) => nodes.some((node) => this.world.holds(node, name)))
  }

  morning(missing?: SimVoter): void {
    const { world } = this
    for (const node of world.prng.pick(world.nodes, world.nodes.length)) {
      if (node !== missing) world.start(node)
      this.run(world.prng.below(MAX_START_GAP_MS))
    }
    this.run(ELECTED_MS, () => this.#isLed)
    assert.ok(this.#isLed, `a role has no leader; ${this.#again}`)
  }

  evening(maxGapMs: number): void {
    const { world } = this
    for (const node of world.prng.pick(world.nodes, world.nodes.length)) {
      if (world.prng.below(2) === 0) world.input(node, { kind: 'resign' })
      world.cutPower(node)
      this.run(world.prng.below(maxGapMs))
    }
  }

  run(forMs: number, isOver = () => false): void {
    const { world } = this
    const endMs = world.nowMs + forMs
    while (world.nowMs < endMs && !isOver()) {
      world.run(Math.min(world.nowMs + TICK_MS, endMs))
      this.#check((each) => each.tick?.(world))
    }
  }

  #check(ask: (checker: Checker) => string | undefined): void {
    for (const checker of this.#checkers) assert.equal(ask(checker), undefined, this.#again)
  }
}

for (const [nodes, seeds, days] of [
  [3, 12, DAYS],
  [5, 8, DAYS],
  [30, 1, 1],
] as const) {
  test(`${nodes} members go off in any order, and elect again with any one missing`, () => {
    for (let seed = SEED; seed < SEED + seeds; seed++) {
      const room = new Room(seed, nodes)
      const { prng, nodes: all } = room.world
      room.morning()
      for (let day = 0; day < days; day++) {
        room.run(prng.below(20_000))
        room.evening(MAX_GAPS_MS[(seed + day) % MAX_GAPS_MS.length] ?? 0)
        room.morning(all[prng.below(nodes)])
      }
    }
  })
}

test.run()
