// The rows of test/ledger.md: their text, and when a row is due.
import { type Entry, nameOf } from './entries.ts'

export const LEDGER_FILE = 'test/ledger.md'

const RESULTS = ['passed', 'failed', 'skipped'] as const
export type Result = (typeof RESULTS)[number]

export interface Run {
  /** `skipped`: nothing failed, but the machine could not run every test. */
  readonly result: Result
  /** UTC, such as 2026-01-02T03:04:05Z. */
  readonly date: string
  /** Ends in `+` if the inputs had uncommitted changes. */
  readonly commit: string
  readonly seconds: number
  /** Of the inputs at the start of the run. */
  readonly digest: string
}

export interface Row extends Entry {
  readonly last?: Run
}

export interface Due extends Row {
  readonly reason: 'never run' | 'failed' | 'skipped' | 'changed'
}

const HEAD = `# Ledger

The last whole run of each lab, VM and campaign file, and of each long trial.
Only the test runner writes this page.
[Contributing](../docs/development/contributing.md#the-ledger) explains it.

| file | trial | result | date | commit | seconds | inputs |
|---|---|---|---|---|---|---|
`

/** Lines that are not valid rows are ignored, so a damaged row counts as missing. */
export function parseRows(text: string): Row[] {
  return text.split('\n').flatMap((line): Row[] => {
    const cells = line.split('|').map((cell) => cell.trim())
    const [, file = '', trial = '', word, date = '', commit = '', seconds = '', digest = ''] = cells
    if (!file.startsWith('test/')) return []
    if (word === 'never run') return [{ file, trial }]
    const result = RESULTS.find((each) => each === word)
    if (result === undefined || !/^\d+$/.test(seconds) || digest === '') return []
    return [{ file, trial, last: { result, date, commit, seconds: Number(seconds), digest } }]
  })
}

export function formatRows(rows: readonly Row[]): string {
  const lines = rows.map(({ file, trial, last }) => {
    const run = last
      ? [last.result, last.date, last.commit, last.seconds, last.digest]
      : ['never run', '', '', '', '']
    return `| ${[file, trial, ...run].join(' | ')} |\n`
  })
  return HEAD + lines.toSorted().join('')
}

const dateOf = ({ last }: Row): string => last?.date ?? ''
const byDate = (a: Row, b: Row): number => dateOf(a).localeCompare(dateOf(b))

/** Exactly one row for each entry. Of several, as a merge leaves them, the newest stays. */
export function rowsFor(entries: readonly Entry[], rows: readonly Row[]): Row[] {
  const newest = new Map(rows.toSorted(byDate).map((row) => [nameOf(row), row]))
  return entries.map((entry) => newest.get(nameOf(entry)) ?? entry)
}

/** The most overdue first: those that never ran, then by the date of the last run. */
export function dueRows(rows: readonly Row[], digestOf: (file: string) => string): Due[] {
  return rows.toSorted(byDate).flatMap((row): Due[] => {
    if (row.last === undefined) return [{ ...row, reason: 'never run' }]
    if (row.last.result !== 'passed') return [{ ...row, reason: row.last.result }]
    return row.last.digest === digestOf(row.file) ? [] : [{ ...row, reason: 'changed' }]
  })
}
