// The rows of test/ledger.md: their text and their order.
import { type Entry, nameOf } from './entries.ts'

export const LEDGER_FILE = 'test/ledger.md'

const RESULTS = ['passed', 'failed', 'skipped'] as const
export type Result = (typeof RESULTS)[number]

export interface Run {
  /** `skipped`: nothing failed, but the machine could not run every test. */
  readonly result: Result
  /** UTC, such as 2026-01-02T03:04:05Z. */
  readonly date: string
  /** Ends in `+` if the tree had uncommitted changes. */
  readonly commit: string
  readonly seconds: number
  readonly seed: number
}

export interface Row extends Entry {
  readonly last?: Run
}

const HEAD = `# Ledger

The last whole run of each file with campaign tests, each VM file and each long trial.
Only \`make campaign\` writes this page.
[Contributing](../docs/development/contributing.md#the-ledger) explains it.

| file | trial | result | date | commit | seconds | seed |
|---|---|---|---|---|---|---|
`

/** Lines that are not valid rows are ignored, so a damaged row counts as never run. */
export function parseRows(text: string): Row[] {
  return text.split('\n').flatMap((line): Row[] => {
    const cells = line.split('|').map((cell) => cell.trim())
    const [, file = '', trial = '', word, date = '', commit = '', seconds = '', seed = ''] = cells
    const result = RESULTS.find((each) => each === word)
    if (result === undefined || !/^\d+$/.test(seconds) || !/^\d{1,9}$/.test(seed)) return []
    const last = { result, date, commit, seconds: Number(seconds), seed: Number(seed) }
    return [{ file, trial, last }]
  })
}

/** Entries that never ran get no line. */
export function formatRows(rows: readonly Row[]): string {
  const lines = rows.flatMap(({ file, trial, last }) => {
    if (last === undefined) return []
    const { result, date, commit, seconds, seed } = last
    return [`| ${[file, trial, result, date, commit, seconds, seed].join(' | ')} |\n`]
  })
  return HEAD + lines.toSorted().join('')
}

const dateOf = ({ last }: Row): string => last?.date ?? ''
const byDate = (a: Row, b: Row): number => dateOf(a).localeCompare(dateOf(b))

/** One row for each entry, oldest first. Of several, as a merge leaves them, the newest stays. */
export function rowsFor(entries: readonly Entry[], rows: readonly Row[]): Row[] {
  const newest = new Map(rows.toSorted(byDate).map((row) => [nameOf(row), row]))
  return entries.map((entry): Row => newest.get(nameOf(entry)) ?? entry).toSorted(byDate)
}
