// The soak, `make campaign FOR=60m`: which rows of the ledger run, in what order, with what seed.
import { randomInt } from 'node:crypto'
import { DEFAULT_SEED } from '../seed.ts'
import { isVm, nameOf } from './entries.ts'
import type { Row } from './rows.ts'

const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600 }
/** Assumed for a row that has never run: a lab with services, and a VM or a trial. */
const UNMEASURED_SECONDS = 600
const UNMEASURED_LONG_SECONDS = 3600
/** Tests add to a seed, and multiply it by up to 2 ** 32; the product must stay exact. */
const MAX_SEED = 1_000_000
/**
 * About 0.8 % of all random plays show a known difference from ansible-core, and this file allows
 * 1 %. One new seed in five would fail it by chance.
 */
const FIXED_SEED_FILE = 'test/lab/random.test.ts'

/** In seconds; undefined unless it is a positive number with a unit. */
export function parseBudget(text: string): number | undefined {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([smh])$/.exec(text) ?? []
  const seconds = Number(number) * (UNIT_SECONDS[unit] ?? 0)
  return seconds > 0 ? seconds : undefined
}

function expectedSeconds(row: Row): number {
  const isLong = row.trial !== '' || isVm(row.file)
  return row.last?.seconds ?? (isLong ? UNMEASURED_LONG_SECONDS : UNMEASURED_SECONDS)
}

const formatSeconds = (seconds: number): string =>
  seconds < 120 ? `${Math.round(seconds)} s` : `${Math.round(seconds / 60)} min`

export function describeRow(row: Row): string {
  const time = formatSeconds(expectedSeconds(row))
  if (row.last === undefined) return `${nameOf(row)}: never run, assumed to take ${time}`
  const { result, date, commit, seed } = row.last
  return `${nameOf(row)}: ${result} on ${date.slice(0, 10)} at ${commit} in ${time}, seed ${seed}`
}

export const newSeed = (): number => randomInt(1, MAX_SEED)

const hasFailed = ({ last }: Row): boolean => last?.result === 'failed'

/** A failed row repeats its seed, as a pass with another one would hide the failure. */
export function seedFor(row: Row, fresh: number): number {
  if (row.last?.result === 'failed') return row.last.seed
  return row.file === FIXED_SEED_FILE ? DEFAULT_SEED : fresh
}

export interface Runner {
  run(row: Row): void
  nowSeconds(): number
  log(line: string): void
}

/**
 * Runs the failed rows and then the others, each at most once and in the given order. It passes
 * over a row that last took longer than the time left, and cuts no run short.
 */
export function soak(rows: readonly Row[], budgetSeconds: number, runner: Runner): void {
  const end = runner.nowSeconds() + budgetSeconds
  let count = 0
  for (const row of [...rows.filter(hasFailed), ...rows.filter((each) => !hasFailed(each))]) {
    const left = end - runner.nowSeconds()
    if (expectedSeconds(row) <= left) {
      runner.log(`== run ${++count}, ${formatSeconds(left)} left: ${describeRow(row)}`)
      runner.run(row)
    } else if (hasFailed(row)) runner.log(`== no time for ${describeRow(row)}`)
  }
}
