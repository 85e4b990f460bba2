// Goal: packet loss does not get live members declared dead. Method: twenty nodes for simulated
// hours. SHARE is the fraction of the campaign's hours to run, and LOSS selects the loss rate.
import assert from 'node:assert/strict'
import { onAllCores } from '../../allcores.ts'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { reportCounts } from '../../tried.ts'
import { type Losses, type LossTrial, runLoss } from './loss.ts'

const SHARE = Number(process.env['SHARE'] ?? 0.001)
const NODES = 20

interface Claim {
  readonly loss: number
  /** The length of the full campaign. */
  readonly nodeHours: number
  /** The limit on false deaths per node-hour. */
  readonly most: number
}

const ALL: readonly Claim[] = [
  { loss: 0.05, nodeHours: 1000, most: 0 },
  { loss: 0.1, nodeHours: 1000, most: 0 },
  { loss: 0.25, nodeHours: 500, most: 0 },
  { loss: 0.4, nodeHours: 200, most: 0.1 },
]
/** The loss rate to test, in percent. If unset, all are tested. */
const PERCENT = process.env['LOSS']
const CLAIMS = ALL.filter(({ loss }) => PERCENT === undefined || loss * 100 === Number(PERCENT))

/** Longer trials are split into parts with their own seeds, which run on all cores. */
const PART_HOURS = 50

const test = suite('cluster/sim/loss', { timeoutMs: 10_800_000 })

async function tryAll({ loss, nodeHours }: Claim): Promise<Losses> {
  const count = Math.ceil((nodeHours * SHARE) / PART_HOURS)
  const trials = Array.from({ length: count }, (_, at): LossTrial => {
    return { seed: seed + at, nodes: NODES, loss, nodeHours: (nodeHours * SHARE) / count }
  })
  const all = await onAllCores<LossTrial, Losses>(
    new URL('loss.ts', import.meta.url),
    'runLoss',
    trials,
  )
  return {
    falseDeaths: all.reduce((sum, { falseDeaths }) => sum + falseDeaths, 0),
    bytesPerSecond: all.reduce((sum, { bytesPerSecond }) => sum + bytesPerSecond, 0) / count,
  }
}

for (const claim of CLAIMS) {
  const { loss, nodeHours, most } = claim
  const hours = nodeHours * SHARE
  test(`${hours} node-hours at ${100 * loss} % loss: at most ${most} false deaths in each`, async () => {
    const { falseDeaths: deaths, bytesPerSecond } = await tryAll(claim)
    const failures = deaths <= most * hours ? 0 : 1
    reportCounts({ hours, deaths, bytesPerSecond: Math.round(bytesPerSecond), failures })
    assert.equal(failures, 0, `${deaths} false deaths`)
    assert.ok(bytesPerSecond > 0)
  })
}

test('the trial detects false deaths when nearly all datagrams are lost', () => {
  assert.ok(runLoss({ seed, nodes: 6, loss: 0.85, nodeHours: 0.2 }).falseDeaths > 0)
})

test.run()
