// Goal: under any mix of faults the members converge, no healthy node is declared dead, records
// never regress, traffic stays bounded, and the checkers detect planted bugs. Method: COUNT seeds
// from SEED on, each with its own cluster and faults, for TICKS of 100 ms.
import assert from 'node:assert/strict'
import { runSeeds } from '../../allcores.ts'
import { isCampaign, suite } from '../../harness.ts'
import { seed as SEED } from '../../seed.ts'
import { reportCounts } from '../../tried.ts'
import { HOUR_TICKS, planOf } from './nemesis.ts'
import type { SimNode } from './node.ts'
import { PLANTED } from './planted.ts'
import { runSeed, type SimBrief } from './run.ts'
import { World } from './world.ts'

const COUNT = Number(process.env['COUNT'] ?? (isCampaign ? 64 : 8))
const TICKS = Number(process.env['TICKS'] ?? 2000)

const RUN = new URL('run.ts', import.meta.url)

const test = suite('sim', { timeoutMs: 10_800_000 })

test(`${COUNT} seeds of ${TICKS} ticks keep every promise`, async () => {
  const first = { seed: SEED, ticks: TICKS }
  const { outcomes, failures } = await runSeeds<SimBrief>(RUN, COUNT, first)
  reportCounts({
    count: COUNT,
    ticks: TICKS,
    faults: outcomes.reduce((sum, outcome) => sum + outcome.faults, 0),
    seconds: Math.round(process.cpuUsage().user / 1_000_000),
    failures: failures.length,
  })
  assert.equal(failures.length, 0, failures.slice(0, 3).join('\n'))
  // A run without faults or traffic would pass trivially.
  assert.ok(outcomes.some(({ faults }) => faults > 0))
  assert.ok(outcomes.every(({ datagrams }) => datagrams > 0))
})

const HOURS = Math.ceil(COUNT / 32)

test(`an hour of sleep violates no invariant, in ${HOURS} seeds`, async () => {
  const { failures } = await runSeeds<SimBrief>(RUN, HOURS, { seed: SEED, ticks: HOUR_TICKS })
  assert.equal(failures.length, 0, failures.slice(0, 3).join('\n'))
})

const isHeld = (by: SimNode, node: SimNode): boolean =>
  by.gossip?.memberTable.living().some(({ id }) => id === node.id) === true

test('a suspended machine receives nothing, does not notice, and soon rejoins', () => {
  const world = new World({ seed: SEED, nodes: 5 })
  for (const node of world.nodes) world.start(node)
  world.run(60_000)
  const [other, sleeper, killed] = [world.node(0), world.node(1), world.node(2)]
  world.suspend(sleeper)
  world.kill(killed)
  const sinceMs = sleeper.clock.at(world.nowMs)
  world.run(world.nowMs + 3_600_000)
  assert.equal(sleeper.clock.at(world.nowMs), sinceMs)
  assert.deepEqual([isHeld(other, sleeper), isHeld(sleeper, killed)], [false, true])
  world.resume(sleeper)
  assert.equal(sleeper.gossip?.isTilted, false)
  world.run(world.nowMs + 10_000)
  assert.deepEqual([isHeld(other, sleeper), isHeld(sleeper, killed)], [true, false])
})

test('two runs of a seed are the same to the last datagram', () => {
  const [first, second] = [runSeed(SEED, 1500), runSeed(SEED, 1500)]
  assert.equal(first.trace, second.trace)
  assert.notEqual(first.trace, runSeed(SEED + 1, 1500).trace)
})

test('a machine starts from the disk that was rolled back, also if it ran again meanwhile', () => {
  const faults = Array.from({ length: 100 }, (_, seed) => planOf(seed, 2000).faults).flat()
  const rollback = faults.find(({ name }) => name === 'disk of 0 rolled back')
  assert.ok(rollback)
  const world = new World({ seed: SEED, nodes: 8 })
  const node = world.node(0)
  node.machine.disk.boot = 5
  rollback.begin(world)
  world.start(node)
  assert.equal(node.gossip?.record.body.boot, 6)
  rollback.end(world)
  assert.equal(node.gossip?.record.body.boot, 5)
})

const MAX_SEEDS = 60

for (const { name, found, options, plant } of PLANTED) {
  test(`the simulator finds a bug: ${name}`, () => {
    const undo = plant()
    try {
      for (let at = 0; at < MAX_SEEDS; at++) {
        if (runSeed(SEED + at, 1500, options, found).violations.length > 0) return
      }
    } finally {
      undo()
    }
    assert.fail(`${found} saw nothing in ${MAX_SEEDS} seeds`)
  })
}

test.run()
