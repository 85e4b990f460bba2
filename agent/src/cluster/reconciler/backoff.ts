// What a member remembers of a role between two visits of its coordinator: what its last good run
// rested on, and how often it has failed since. It lies on the member, so that the next coordinator
// finds it. Not here: journals of runs (journal/).
import { join } from 'node:path'
import { makeFolders, readTextIfThere, writeAtomic } from '../../shared/sys/files.ts'

export interface RunHistory {
  /** By play: what its last run that went well rested on, but for the other members. */
  readonly good: Readonly<Record<string, string>>
  /** By play: runs that failed one after the other, on which basis, and when the next may be. */
  readonly failing: Readonly<Record<string, Failing>>
}

export interface Failing {
  readonly basis: string
  readonly ownBasis: string
  readonly count: number
  /** Milliseconds since 1970. */
  readonly untilMs: number
  readonly reason: string
}

/** Doubled with each failure. */
const FIRST_MS = 10_000
const MOST_MS = 3_600_000
const QUARANTINE_COUNT = 5

const FILE = 'tried.json'
const NOTHING: RunHistory = { good: {}, failing: {} }

/**
 * Where changes lie that no coordinator has heard of; see
 * cluster/reconciler/member/unreported-changes.ts.
 */
export const unreportedFile = (folder: string, play: number): string =>
  join(folder, `untold-${play}`)

export function readRunHistory(folder: string): RunHistory {
  try {
    const text = readTextIfThere(join(folder, FILE))
    return text === undefined ? NOTHING : { ...NOTHING, ...(JSON.parse(text) as RunHistory) }
  } catch {
    // Whoever has forgotten it tries once more than was needed.
    return NOTHING
  }
}

export function writeRunHistory(folder: string, tried: RunHistory): void {
  makeFolders(folder)
  writeAtomic(join(folder, FILE), Buffer.from(JSON.stringify(tried)), 0o600)
}

/** Undefined where it may be tried: on another basis nothing has failed yet. */
export function activeBackoff(
  { failing }: RunHistory,
  play: string,
  basis: string,
  nowMs: number,
): Failing | undefined {
  const found = failing[play]
  // A clock that was ahead when it failed says nothing.
  const restMs = found === undefined ? 0 : found.untilMs - nowMs
  const isResting = found?.basis === basis && restMs > 0 && restMs <= MOST_MS
  return isResting ? found : undefined
}

/** It failed so often that others do not wait for it, and people are told. */
export function isQuarantined(failing: Failing | undefined): boolean {
  return failing !== undefined && failing.count >= QUARANTINE_COUNT
}

interface End {
  readonly basis: string
  readonly ownBasis: string
  readonly failure?: string
  readonly atMs: number
}

export function afterRun({ good, failing }: RunHistory, play: string, end: End): RunHistory {
  const { [play]: before, ...others } = failing
  const { basis, ownBasis, failure, atMs } = end
  if (failure === undefined) return { good: { ...good, [play]: ownBasis }, failing: others }
  // Others that come and go have it tried again at once. That is no reason to count anew, or it
  // would never be in quarantine, and none to count on, or it would be there within seconds.
  const isEarly = before !== undefined && before.basis !== basis && atMs < before.untilMs
  const count = before?.ownBasis === ownBasis ? before.count + (isEarly ? 0 : 1) : 1
  const untilMs = atMs + Math.min(MOST_MS, FIRST_MS * 2 ** (count - 1))
  const now = { basis, ownBasis, count, untilMs, reason: failure }
  return { good, failing: { ...others, [play]: now } }
}
