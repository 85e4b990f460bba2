// Goal: under any mix of faults a role has at most one coordinator and soon gets one, members
// accept no lower term after a higher one, and the checkers detect planted bugs. Method: COUNT
// seeds from SEED on, each with its own cluster and faults, for TICKS of 100 ms.
import assert from 'node:assert/strict'
import { runSeeds } from '../../allcores.ts'
import { isCampaign, suite } from '../../harness.ts'
import { seed as SEED } from '../../seed.ts'
import { reportCounts } from '../../tried.ts'
import { HOUR_TICKS } from './nemesis.ts'
import { PLANTED } from './planted.ts'
import { type ElectionBrief, runSeed } from './run.ts'

const COUNT = Number(process.env['COUNT'] ?? (isCampaign ? 64 : 8))
const TICKS = Number(process.env['TICKS'] ?? 1500)

const RUN = new URL('run.ts', import.meta.url)

const test = suite('cluster/election/sim', { timeoutMs: 10_000_000 })

test(`${COUNT} seeds of ${TICKS} ticks keep every promise`, async () => {
  const first = { seed: SEED, ticks: TICKS }
  const { outcomes, failures } = await runSeeds<ElectionBrief>(RUN, COUNT, first)
  const sum = (of: (outcome: ElectionBrief) => number): number =>
    outcomes.reduce((all, outcome) => all + of(outcome), 0)
  reportCounts({
    count: COUNT,
    ticks: TICKS,
    faults: sum(({ faults }) => faults),
    elections: sum(({ elections }) => elections),
    accepted: sum(({ accepted }) => accepted),
    seconds: Math.round(process.cpuUsage().user / 1_000_000),
    failures: failures.length,
  })
  assert.equal(failures.length, 0, failures.slice(0, 3).join('\n'))
  // A run without elections or actions would pass trivially.
  assert.ok(outcomes.every(({ elections }) => elections > 0))
  assert.ok(outcomes.every(({ accepted, nodes }) => accepted > 0 || nodes === 1))
})

const HOURS = Math.ceil(COUNT / 32)

test(`no node acts on a lease from before an hour of sleep, in ${HOURS} seeds`, async () => {
  const first = { seed: SEED, ticks: HOUR_TICKS }
  const { failures } = await runSeeds<ElectionBrief>(RUN, HOURS, first)
  assert.equal(failures.length, 0, failures.slice(0, 3).join('\n'))
})

test('two runs of a seed are the same to the last message', () => {
  const [first, second] = [runSeed(SEED, 1500), runSeed(SEED, 1500)]
  assert.equal(first.trace, second.trace)
  assert.notEqual(first.trace, runSeed(SEED + 1, 1500).trace)
})

/** The rarest bug needs a consent to be lost during a voter change. */
const MAX_SEEDS = 1000

for (const { name, found, options, plant, isRare } of PLANTED) {
  const register = isRare ? test.campaign : test
  register(`the simulator finds a bug: ${name}`, () => {
    const undo = plant?.()
    try {
      for (let at = 0; at < MAX_SEEDS; at++) {
        if (runSeed(SEED + at, 1500, options, found).violations.length > 0) return
      }
    } finally {
      undo?.()
    }
    assert.fail(`${found} saw nothing in ${MAX_SEEDS} seeds`)
  })
}

test.run()
