// Goal: a slow network costs no lease and never gives a role two holders.
// Method: the election simulator, with fixed delays.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { QUIET } from '../sim/network.ts'
import { ElectionWorld, ROLES, type SimVoter } from './world.ts'

const test = suite('cluster/election/slowness')

const NAMES = ['voters', ...ROLES.map(({ name }) => name)]

function converged(nodes: number): ElectionWorld {
  const world = new ElectionWorld({ seed, nodes })
  for (const node of world.nodes) world.start(node)
  world.run(20_000)
  return world
}

const holdersOf = (world: ElectionWorld, role: string): SimVoter[] =>
  world.nodes.filter((node) => world.holds(node, role))

function setRoundTrip(world: ElectionWorld, roundTripMs: number): void {
  world.network.options = { ...QUIET, minDelayMs: roundTripMs / 2 }
}

/** Runs for a while, and checks the number of each role's holders every 50 ms. */
function watch(world: ElectionWorld, forMs: number, allowed: readonly number[]): void {
  for (const endMs = world.nowMs + forMs; world.nowMs < endMs;) {
    world.run(world.nowMs + 50)
    for (const role of NAMES) {
      const { length } = holdersOf(world, role)
      assert.ok(allowed.includes(length), `${length} hold ${role} at ${world.nowMs} ms`)
    }
  }
}

for (const nodes of [3, 5, 8]) {
  test(`round trips of 1.2 s cost ${nodes} members no lease`, () => {
    const world = converged(nodes)
    world.onEvent = (_, { kind }) => assert.notEqual(kind, 'ended')
    setRoundTrip(world, 1200)
    watch(world, 30_000, [1])
  })
}

test('a role never has two holders while round trips swing between 0 and 4 s', () => {
  const world = converged(5)
  for (let step = 0; step < 60; step++) {
    setRoundTrip(world, step % 3 === 0 ? 0 : world.prng.below(4000))
    watch(world, 500 + world.prng.below(3000), [0, 1])
  }
})

test('a late reply extends the lease from the time of its own request', () => {
  const world = converged(3)
  const [holder] = holdersOf(world, 'slurm')
  assert.ok(holder)
  setRoundTrip(world, 1200)
  watch(world, 3000, [1])
  for (let step = 0; step < 100; step++) {
    watch(world, 50, [1])
    const leftMs: number = (holder.election?.leaseUntilMs('slurm') ?? 0) - world.localMs(holder)
    assert.ok(leftMs <= 2400 - 1200, `${leftMs} ms are left`)
  }
})

for (const nodes of [1, 2]) {
  test(`the only voter of ${nodes} keeps its roles and their terms across a stall`, () => {
    const world = converged(nodes)
    const [id, ...others] = world.node(0).election?.voterSets.current?.voters ?? []
    assert.deepEqual(others, [])
    const voter = world.nodes.find((node) => node.id === id) ?? assert.fail('no voter')
    const held = () => NAMES.filter((role) => world.holds(voter, role))
    const before = held()
    assert.notDeepEqual(before, [])
    world.onEvent = (node, { kind }) => assert.ok(node !== voter || kind !== 'ended')
    world.freeze(voter)
    watch(world, 6000, [0, 1])
    world.thaw(voter)
    watch(world, 50, [0, 1])
    for (const role of before) assert.ok(held().includes(role), role)
  })
}

test.run()
