// `make campaign`: runs the files with campaign-only tests (see harness.ts) and the long trials of
// lab/campaign.ts. FOR= chooses by the ledger; SUITE=, FILE= and NAME= choose by name.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ROOT } from '../lab/site.ts'
import { TRIALS, type Trial } from './lab/campaign.ts'
import { type Entry, hasCampaignTests, isVm, nameOf } from './ledger/entries.ts'
import { beginRun, isStandard, readDue, readTree } from './ledger/ledger.ts'
import { parseBudget, rotate } from './ledger/rotation.ts'
import { seed } from './seed.ts'

/** Three hours: a play of either kind and its peer take some five seconds together. */
const LIMIT_SECONDS = 10_800

/** Suites of whole files. The other files with campaign tests are the suite `faults`. */
const FILES_BY_SUITE: ReadonlyMap<string, readonly string[]> = new Map([
  [
    'upgrade',
    [
      'test/lab/upgrade-receipts.test.ts',
      'test/lab/upgrade-services.test.ts',
      'test/lab/upgrade.test.ts',
    ],
  ],
  ['term', ['test/lab/term.test.ts']],
])

const PAGE = join(ROOT, 'docs/development/benchmarks/campaigns.md')
const HEADING = '## Campaigns'
const INTRO = `${HEADING}

\`make campaign\` runs these long trials; a failure prints the seed that reproduces it.

- Members that share one table have no anti-entropy, so losing half the cluster is measured only
  with 300 full members.

| campaign | tried | failures | seed |
|---|---|---|---|
`

/** The page with this row instead of the campaign's last one. */
function withRow(page: string, name: string, row: string): string {
  const at = page.indexOf(`\n${HEADING}`)
  const [before, section] =
    at < 0 ? [page.trimEnd(), INTRO] : [page.slice(0, at).trimEnd(), page.slice(at + 1)]
  const kept = section.split('\n').filter((line) => !line.startsWith(`| ${name} |`))
  const end = kept.findLastIndex((line) => line.startsWith('|')) + 1
  return `${before}\n\n${[...kept.slice(0, end), row, ...kept.slice(end)].join('\n').trimEnd()}\n`
}

const wanted = process.env['SUITE'] ?? ''
const words = process.env['NAME'] ?? ''
const chosen = (process.env['FILE'] ?? '').split(' ').filter(Boolean)
const budget = process.env['FOR'] ?? ''
const count = process.env['COUNT'] ?? 'all'
// COUNT means something else in each file; a trial passes it on, other files use their defaults.
delete process.env['COUNT']
const isFullSize = count === 'all' && isStandard(process.env)

/** Returns whether it succeeded. */
function spawnShown(program: string, args: readonly string[], env = process.env): boolean {
  return spawnSync(program, args, { cwd: ROOT, stdio: 'inherit', env }).status === 0
}

/** Runs test files with their campaign-only tests. */
function runTests(args: readonly string[], environment: Record<string, string> = {}): boolean {
  const env = { ...process.env, ...environment, CAMPAIGN: '1' }
  return spawnShown(process.execPath, ['test/run.ts', '--limit', `${LIMIT_SECONDS}`, ...args], env)
}

function runTrial({ name, file, row, environment }: Trial): boolean {
  const record = isFullSize ? beginRun(ROOT, { file, trial: name }) : undefined
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-campaign-'))
  const result = join(folder, 'result.json')
  // COUNT also keeps run.ts from recording this run in the row of the file itself.
  const hasPassed = runTests([file], {
    COUNT: count,
    ...environment?.(count),
    CAMPAIGN_RESULT: result,
  })
  // A test that failed reports how often; one that could not run at all reports nothing.
  const text = existsSync(result) ? readFileSync(result, 'utf8') : undefined
  rmSync(folder, { recursive: true })
  record?.(hasPassed && text !== undefined ? 'passed' : 'failed')
  if (text === undefined) {
    console.log(`${name}: reported no result`)
    return false
  }
  const figures = JSON.parse(text) as Record<string, number>
  // A test counts only its own failures: another test of the same file may have failed.
  const failures = Math.max(figures['failures'] ?? 0, hasPassed ? 0 : 1)
  const line = `| ${name} | ${row(figures)} | ${failures} | ${seed} |`
  console.log(line)
  if (process.argv.includes('--write')) {
    writeFileSync(PAGE, withRow(readFileSync(PAGE, 'utf8'), name, line))
  }
  return hasPassed
}

function filesOfSuite(): readonly string[] {
  if (chosen.length > 0) return chosen
  const own = FILES_BY_SUITE.get(wanted)
  if (own !== undefined) return own
  const named = [...FILES_BY_SUITE.values()].flat()
  const tree = readTree(ROOT)
  return tree.paths
    .filter((file) => hasCampaignTests(tree, file))
    .filter((file) => wanted !== 'faults' || !named.includes(file))
}

function runChosen(): number {
  const results: boolean[] = []
  // NAME= alone names a trial.
  const runsFiles =
    wanted === ''
      ? words === '' || chosen.length > 0
      : wanted === 'faults' || FILES_BY_SUITE.has(wanted)
  if (runsFiles) results.push(runTests(['--name', words, ...filesOfSuite()]))
  for (const trial of TRIALS) {
    if (chosen.length > 0 && (wanted === '' || !chosen.includes(trial.file))) continue
    if ((wanted !== '' && wanted !== trial.suite) || !trial.name.includes(words)) continue
    results.push(runTrial(trial))
  }
  if (results.length === 0) return refuse('SUITE=, FILE= and NAME= match no test; see make help')
  return results.every(Boolean) ? 0 : 1
}

function runEntry(entry: Entry): boolean {
  const trial = TRIALS.find(({ name }) => name === entry.trial)
  if (trial !== undefined) return runTrial(trial)
  if (!isVm(entry)) return runTests([entry.file])
  // That target first builds the image from this checkout.
  return spawnShown('make', ['--no-print-directory', 'test-vm', `FILE=${entry.file}`])
}

function runOverdue(): number {
  const seconds = parseBudget(budget)
  if (seconds === undefined) return refuse(`FOR=${budget} is not a duration such as 90s, 60m or 2h`)
  if (wanted !== '' || words !== '' || chosen.length > 0 || !isFullSize) {
    return refuse(
      'FOR= chooses whole files itself; of the other variables it takes SEED= and WRITE=',
    )
  }
  const { due, summary } = readDue(ROOT)
  console.log(summary)
  const { passed, failed } = rotate(due, seconds, {
    run: runEntry,
    nowSeconds: () => performance.now() / 1000,
    log: console.log,
  })
  if (passed.length + failed.length === 0) {
    if (due.length > 0)
      console.log(`none of them fits into ${budget}; make ledger lists their times`)
    return 0
  }
  console.log(`\n== ${readDue(ROOT).summary}`)
  for (const entry of failed) console.log(`FAIL ${nameOf(entry)}`)
  console.log(`${passed.length} passed, ${failed.length} failed`)
  return failed.length === 0 ? 0 : 1
}

function refuse(message: string): number {
  console.error(`campaign: ${message}`)
  return 2
}

process.exitCode = budget === '' ? runChosen() : runOverdue()
