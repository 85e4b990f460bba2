// The end of a run's output: failures, tests that were not run, times and the total.

const SLOWEST = 20
/** A shorter run prints no list of its slowest tests. */
const LISTED_FROM_MS = 10_000
/** Enough to know a failure by; the whole of it was printed with its file. */
const FAILURE_LINES = 6

export interface TestTime {
  readonly name: string
  /** The first test of a suite includes its `before`, and the last one its `after`. */
  readonly ms: number
}

/** Of one file. */
export interface Outcome {
  readonly file: string
  readonly passed: number
  /** One text per failure: the test's name and what went wrong. */
  readonly failed: readonly string[]
  readonly skipped: readonly string[]
  /** The number of tests that only `make campaign` runs. */
  readonly deferred: number
  readonly ms: number
  readonly times: readonly TestTime[]
}

export interface Part {
  readonly name: string
  readonly ms: number
  readonly outcomes: readonly Outcome[]
}

export interface Totals {
  readonly passed: number
  readonly failed: number
  readonly skipped: number
}

export function duration(ms: number): string {
  return ms < 120_000 ? `${(ms / 1000).toFixed(1)} s` : `${(ms / 60_000).toFixed(1)} min`
}

export async function timedPart(name: string, run: () => Promise<Outcome[]>): Promise<Part> {
  const started = performance.now()
  const outcomes = await run()
  return { name, outcomes, ms: performance.now() - started }
}

export const hasFailed = ({ outcomes }: Part): boolean =>
  outcomes.some(({ failed }) => failed.length > 0)

/** The last line is `N passed, N failed`. A run that found no test has failed. */
export function summarize(parts: readonly Part[]): Totals & { readonly text: string } {
  const outcomes = parts.flatMap((part) => part.outcomes)
  const sum = (count: (outcome: Outcome) => number): number =>
    outcomes.reduce((total, outcome) => total + count(outcome), 0)
  const [passed, deferred] = [sum((each) => each.passed), sum((each) => each.deferred)]
  const failures = outcomes.flatMap(({ file, failed }) =>
    failed.map((text) => `\nFAIL ${file}: ${text.split('\n').slice(0, FAILURE_LINES).join('\n')}`),
  )
  const skipped = outcomes.flatMap((each) => each.skipped).map((text) => `not run: ${text}`)
  if (passed + failures.length + skipped.length === 0) failures.push('no test was executed')
  const lines = [
    ...timeLines(parts),
    ...skipped,
    ...(deferred > 0 ? [`${deferred} tests are left to make campaign`] : []),
    ...failures,
    `\n${passed} passed, ${failures.length} failed`,
  ]
  return { passed, failed: failures.length, skipped: skipped.length, text: lines.join('\n') }
}

const row = (ms: number, text: string): string => `${duration(ms).padStart(10)}  ${text}`

function timeLines(parts: readonly Part[]): string[] {
  const totalMs = parts.reduce((total, { ms }) => total + ms, 0)
  const slowest = parts
    .flatMap(({ outcomes }) => outcomes)
    .flatMap(({ file, times }) => times.map(({ name, ms }) => ({ ms, text: `${file}: ${name}` })))
    .toSorted((a, b) => b.ms - a.ms)
    .slice(0, SLOWEST)
    .map(({ ms, text }) => row(ms, text))
  return [
    ...(totalMs < LISTED_FROM_MS ? [] : ['\nthe slowest tests:', ...slowest]),
    '\ntime:',
    ...parts.map(({ name, ms }) => row(ms, name)),
    ...(parts.length > 1 ? [row(totalMs, 'in all')] : []),
  ]
}
