// Goal: random plays mean what they mean to ansible-core. Method: plays made from the keyword table
// are run by both, live, on hosts of this machine, and every result is compared. SEED and COUNT
// choose which and how many; `make campaign` runs 500. A play that differs from 2.19 is compared with
// 2.14, whose meaning some keep here (docs/reference/playbooks/ansible-differences.md).
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { matchingVersion } from '../engine/playbook/random/both.ts'
import { type Trial, trials } from '../engine/playbook/random/plays.ts'
import { isCampaign, labSuite } from '../harness.ts'
import { reportCounts } from '../tried.ts'
import { LAB_LIMIT_MS } from './nodes.ts'

const COUNT = Number(process.env['COUNT'] ?? (isCampaign ? 15 : 3))
/** Of the plays of a campaign; those of every day are equal, all of them. */
const MIN_SHARE = Number(process.env['SHARE'] ?? 0.99)
/** Plays that are small enough for every day. */
const SEED = Number(process.env['SEED'] ?? 61)
const SECONDS_EACH = 20

const test = labSuite('lab/random', { timeoutMs: LAB_LIMIT_MS + COUNT * SECONDS_EACH * 1000 })

const matches = async (trial: Trial) => (await matchingVersion(trial)) !== undefined

test(`${COUNT} random plays mean the same to ansible-core`, async () => {
  const differing: number[] = []
  let earlier = 0
  const all = await fc.sample(trials, { seed: SEED, numRuns: COUNT })
  for (const [index, trial] of all.entries()) {
    const version = await matchingVersion(trial)
    if (version === '2.14') earlier += 1
    if (version === undefined) differing.push(index)
  }
  const share = (COUNT - differing.length) / COUNT
  const said = `seed ${SEED}: ${COUNT - differing.length} of ${COUNT} equal (${earlier} only to 2.14)`
  process.stdout.write(`${said}${differing.length === 0 ? '' : `, not ${differing.join(', ')}`}\n`)
  reportCounts({ count: COUNT, earlier, failures: differing.length })
  if (share >= MIN_SHARE) return
  // This fails on the first that differs, made as small as it can be.
  await fc.assert(fc.property(trials, matches), {
    seed: SEED,
    numRuns: (differing[0] ?? 0) + 1,
    plugins: [fc.interruptAfterTimeLimit(300_000)],
  })
  assert.fail(said)
})

test.run()
