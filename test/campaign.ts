// `make campaign`: runs the files with campaign-only tests (see harness.ts) and the long trials of
// lab/campaign.ts, and records whole runs in the ledger. FOR= is the soak, which chooses by the
// ledger; SUITE=, FILE= and NAME= choose by name.
import { relative, resolve } from 'node:path'
import { ROOT } from '../lab/site.ts'
import { MEASUREMENTS, TERM_FILE } from './bench/trials/rows.ts'
import { TRIALS } from './lab/campaign.ts'
import { type Entry, hasCampaignTests, nameOf } from './ledger/entries.ts'
import { beginRun, isStandard, readRows, readTree } from './ledger/ledger.ts'
import type { Result } from './ledger/rows.ts'
import { runFile, runTests, runTrial } from './ledger/runs.ts'
import { newSeed, parseBudget, seedFor, soak } from './ledger/soak.ts'
import { seed as chosenSeed } from './seed.ts'

/** Suites of whole files. The other files with campaign tests are the suite `faults`. */
const FILES_BY_SUITE: ReadonlyMap<string, readonly string[]> = new Map([
  [
    'upgrade',
    [
      'test/lab/recover-release.test.ts',
      'test/lab/upgrade-defaults.test.ts',
      'test/lab/upgrade.test.ts',
    ],
  ],
  ['term', [TERM_FILE]],
])

const wanted = process.env['SUITE'] ?? ''
const words = process.env['NAME'] ?? ''
const chosen = (process.env['FILE'] ?? '')
  .split(' ')
  .filter(Boolean)
  .map((path) => relative(ROOT, resolve(path)))
const budget = process.env['FOR'] ?? ''
const givenSeed = process.env['SEED'] ?? ''
const count = process.env['COUNT'] || 'all'
const isFullSize = count === 'all' && isStandard({ ...process.env, COUNT: '' })
const isWriting = process.argv.includes('--write')

const results: Result[] = []
/** For each failure, its name and the command that reproduces it. */
const failures: string[] = []

function runEntry({ file, trial: name }: Entry, seed: number): void {
  const entry = { file, trial: name }
  const trial = [...TRIALS, ...MEASUREMENTS].find((each) => each.name === name)
  const record = isFullSize ? beginRun(ROOT, entry, seed) : undefined
  const result = trial ? runTrial(trial, { seed, count, isWriting }) : runFile(file, seed)
  record?.(result)
  results.push(result)
  if (result !== 'failed') return
  const selection = trial ? `NAME='${name}'` : `FILE=${file}`
  const size = count === 'all' ? '' : ` COUNT=${count}`
  const text = `FAIL ${nameOf(entry)}\n  again: make campaign ${selection}${size} SEED=${seed}`
  console.log(text)
  failures.push(text)
}

/** Prints the summary, and returns the exit code. */
function finish(): number {
  const [passed, failed, skipped] = ['passed', 'failed', 'skipped'].map(
    (word) => results.filter((result) => result === word).length,
  )
  // A single run has just printed its own summary.
  if (results.length > 1) {
    console.log(['\n== files and trials', ...failures].join('\n'))
    console.log(`${passed} passed, ${failed} failed${skipped ? `, ${skipped} skipped` : ''}`)
  }
  return failed === 0 ? 0 : 1
}

function filesOfSuite(): readonly string[] {
  if (chosen.length > 0) return chosen
  const own = FILES_BY_SUITE.get(wanted)
  if (own !== undefined) return own
  const excluded = wanted === 'faults' ? [...FILES_BY_SUITE.values()].flat() : [TERM_FILE]
  const tree = readTree(ROOT)
  return tree.paths.filter((file) => !excluded.includes(file) && hasCampaignTests(tree, file))
}

function runChosen(): number {
  // NAME= alone names a trial.
  const runsFiles =
    wanted === ''
      ? words === '' || chosen.length > 0
      : wanted === 'faults' || FILES_BY_SUITE.has(wanted)
  const files = runsFiles ? filesOfSuite() : []
  // A measurement belongs to `make bench`, and runs here only by its name.
  const trials = [...TRIALS, ...(words === '' ? [] : MEASUREMENTS)]
    .filter(({ file }) => chosen.length === 0 || (wanted !== '' && chosen.includes(file)))
    .filter(({ suite, name }) => (wanted === '' || wanted === suite) && name.includes(words))
  if (files.length + trials.length === 0) {
    return refuse('SUITE=, FILE= and NAME= match no test; see make help')
  }
  console.log(`seed ${chosenSeed}`)
  if (words === '') for (const file of files) runEntry({ file, trial: '' }, chosenSeed)
  else if (files.length > 0) {
    // One run for all files, as the runner fails if it finds no test of that name.
    results.push(runTests(['--name', words, ...files], { SEED: `${chosenSeed}` }).result)
  }
  for (const { file, name } of trials) runEntry({ file, trial: name }, chosenSeed)
  return finish()
}

function runSoak(): number {
  const seconds = parseBudget(budget)
  if (seconds === undefined) return refuse(`FOR=${budget} is not a duration such as 90s, 60m or 2h`)
  if (wanted !== '' || words !== '' || chosen.length > 0 || !isFullSize) {
    return refuse(
      'FOR= chooses whole files itself; of the other variables it takes SEED= and WRITE=',
    )
  }
  const seed = givenSeed === '' ? newSeed() : chosenSeed
  console.log(`seed ${seed}`)
  soak(readRows(ROOT), seconds, {
    run: (row) => runEntry(row, givenSeed === '' ? seedFor(row, seed) : seed),
    nowSeconds: () => performance.now() / 1000,
    log: console.log,
  })
  if (results.length === 0) console.log(`no row fits into ${budget}; make ledger lists their times`)
  return finish()
}

function refuse(message: string): number {
  console.error(`campaign: ${message}`)
  return 2
}

function main(): number {
  if (!/^\d{0,9}$/.test(givenSeed))
    return refuse(`SEED=${givenSeed} is not a number of 1 to 9 digits`)
  return budget === '' ? runChosen() : runSoak()
}

process.exitCode = main()
