// `make campaign FOR=60m`: runs the most overdue rows of the ledger that fit into a time.
import { type Entry, isVm, nameOf } from './entries.ts'
import type { Due, Row } from './rows.ts'

const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600 }
/** Assumed for a row that has never run: a lab with services, and a VM or a trial. */
const UNMEASURED_SECONDS = 600
const UNMEASURED_LONG_SECONDS = 3600

/** In seconds; undefined unless it is a positive number with a unit. */
export function parseBudget(text: string): number | undefined {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([smh])$/.exec(text) ?? []
  const seconds = Number(number) * (UNIT_SECONDS[unit] ?? 0)
  return seconds > 0 ? seconds : undefined
}

export function expectedSeconds(row: Row): number {
  const isLong = row.trial !== '' || isVm(row)
  return row.last?.seconds ?? (isLong ? UNMEASURED_LONG_SECONDS : UNMEASURED_SECONDS)
}

export const formatSeconds = (seconds: number): string =>
  seconds < 120 ? `${Math.round(seconds)} s` : `${Math.round(seconds / 60)} min`

export function describeDue(row: Due): string {
  const time = formatSeconds(expectedSeconds(row))
  const last = row.last
    ? `took ${time} on ${row.last.date.slice(0, 10)}`
    : `assumed to take ${time}`
  return `${nameOf(row)}: ${row.reason}, ${last}`
}

export interface Runner {
  /** Returns whether nothing failed. */
  run(entry: Entry): boolean
  nowSeconds(): number
  log(line: string): void
}

/** A run is never cut short. The time left is measured again before each choice. */
export function rotate(
  due: readonly Due[],
  budgetSeconds: number,
  runner: Runner,
): { passed: Entry[]; failed: Entry[] } {
  const end = runner.nowSeconds() + budgetSeconds
  const passed: Entry[] = []
  const failed: Entry[] = []
  for (const row of due) {
    const left = end - runner.nowSeconds()
    if (expectedSeconds(row) > left) continue
    const number = passed.length + failed.length + 1
    runner.log(`== run ${number}, ${formatSeconds(left)} left: ${describeDue(row)}`)
    if (runner.run(row)) passed.push(row)
    else failed.push(row)
  }
  return { passed, failed }
}
