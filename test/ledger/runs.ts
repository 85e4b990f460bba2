// Runs test files with their campaign tests, and trials, for `make campaign` and `make bench`.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import type { Trial } from '../lab/campaign.ts'
import { isVm } from './entries.ts'
import type { Result } from './rows.ts'

/** Three hours; the longest trial takes 73 minutes. */
const LIMIT_SECONDS = 10_800
const PAGE = join(ROOT, 'docs/development/benchmarks/campaigns.md')

type Counts = Readonly<Record<string, number>>

interface Outcome {
  readonly result: Result
  /** What the test reported through tried.ts, if anything. */
  readonly figures: Counts | undefined
}

const readCounts = (path: string): Counts | undefined =>
  existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Counts) : undefined

/** The runner exits with 1 if it skipped every test, so the totals decide that case. */
function resultOf(status: number | null, totals: Counts = {}): Result {
  const { passed, failed, skipped = 0 } = totals
  if (skipped > 0 && failed === 0 && (status === 0 || passed === 0)) return 'skipped'
  return status === 0 ? 'passed' : 'failed'
}

function run(program: string, args: readonly string[], variables: NodeJS.ProcessEnv): Outcome {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-campaign-'))
  const reports = { TEST_TOTALS: join(folder, 'totals'), CAMPAIGN_RESULT: join(folder, 'figures') }
  // COUNT means something else in each file, so only a trial passes it on.
  const env = { ...process.env, COUNT: undefined, CAMPAIGN: '1', ...reports, ...variables }
  try {
    const { status } = spawnSync(program, args, { cwd: ROOT, stdio: 'inherit', env })
    const result = resultOf(status, readCounts(reports.TEST_TOTALS))
    return { result, figures: readCounts(reports.CAMPAIGN_RESULT) }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** `args` are those of test/run.ts. */
export const runTests = (args: readonly string[], variables: NodeJS.ProcessEnv): Outcome =>
  run(process.execPath, ['test/run.ts', '--limit', `${LIMIT_SECONDS}`, ...args], variables)

export function runFile(file: string, seed: number): Result {
  if (!isVm(file)) return runTests([file], { SEED: `${seed}` }).result
  // That target first builds the image from this checkout.
  return run('make', ['--no-print-directory', 'test-vm', `FILE=${file}`, `SEED=${seed}`], {}).result
}

/** Replaces the last row of that name, or adds one to the page's last table. */
function withRow(page: string, name: string, row: string): string {
  const lines = page.split('\n')
  const at = lines.findLastIndex((line) => line.startsWith(`| ${name} |`))
  if (at >= 0) return lines.with(at, row).join('\n')
  return lines.toSpliced(lines.findLastIndex((line) => line.startsWith('|')) + 1, 0, row).join('\n')
}

export interface TrialOptions {
  readonly seed: number
  /** COUNT, or `all` for the full size. */
  readonly count: string
  /** Whether the figures go into the benchmark page. */
  readonly isWriting: boolean
}

export function runTrial(trial: Trial, { seed, count, isWriting }: TrialOptions): Result {
  const variables = { SEED: `${seed}`, COUNT: count, ...trial.environment?.(count) }
  const { result, figures } = runTests([trial.file], variables)
  // A test that failed reports how often; one that could not run at all reports nothing.
  if (figures === undefined) {
    console.log(`${trial.name}: reported no result`)
    return result === 'skipped' ? result : 'failed'
  }
  // A test counts only its own failures: another test of the same file may have failed.
  const failures = Math.max(figures['failures'] ?? 0, result === 'failed' ? 1 : 0)
  const line = `| ${trial.name} | ${trial.row(figures)} | ${failures} | ${seed} |`
  console.log(line)
  if (isWriting) writeFileSync(PAGE, withRow(readFileSync(PAGE, 'utf8'), trial.name, line))
  return result
}
