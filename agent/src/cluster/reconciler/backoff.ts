// A role's run history on a member: the input digest of its last successful run, and the failures
// since. It is stored on the member, so that it survives a change of coordinator.
import { join } from 'node:path'
import { makeFolders, readTextIfThere, writeAtomic } from '../../shared/sys/files.ts'

export interface RunHistory {
  /** By play: the input digest of its last successful run, excluding other members' data. */
  readonly good: Readonly<Record<string, string>>
  /** By play: its consecutive failures, their input digests, and the end of the backoff. */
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

/** The initial backoff, doubled with each failure. */
const FIRST_MS = 10_000
/** As long as a coordinator's longest delay. A failure may come from a load that has since ended. */
const MAX_BACKOFF_MS = 10 * 60_000
const QUARANTINE_COUNT = 5

const FILE = 'tried.json'
const NOTHING: RunHistory = { good: {}, failing: {} }

/** A play's changes that no report has listed yet; see member/unreported-changes.ts. */
export const unreportedFile = (folder: string, play: number): string =>
  join(folder, `untold-${play}`)

export function readRunHistory(folder: string): RunHistory {
  try {
    const text = readTextIfThere(join(folder, FILE))
    return text === undefined ? NOTHING : { ...NOTHING, ...(JSON.parse(text) as RunHistory) }
  } catch {
    // A lost history costs only one extra attempt.
    return NOTHING
  }
}

export function writeRunHistory(folder: string, tried: RunHistory): void {
  makeFolders(folder)
  writeAtomic(join(folder, FILE), Buffer.from(JSON.stringify(tried)), 0o600)
}

/** Undefined if the play may run. A backoff applies only while the input digest is unchanged. */
export function activeBackoff(
  { failing }: RunHistory,
  play: string,
  basis: string,
  nowMs: number,
): Failing | undefined {
  const found = failing[play]
  // Ignore a backoff beyond the maximum: the clock was ahead when the play failed.
  const restMs = found === undefined ? 0 : found.untilMs - nowMs
  const isResting = found?.basis === basis && restMs > 0 && restMs <= MAX_BACKOFF_MS
  return isResting ? found : undefined
}

/** The play has failed so often that other members no longer wait for it, and users are warned. */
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
  // A membership change causes an immediate retry. That must not reset the count, or the play would
  // never be quarantined, nor raise it, or the play would be quarantined within seconds.
  const isEarly = before !== undefined && before.basis !== basis && atMs < before.untilMs
  const count = before?.ownBasis === ownBasis ? before.count + (isEarly ? 0 : 1) : 1
  const untilMs = atMs + Math.min(MAX_BACKOFF_MS, FIRST_MS * 2 ** (count - 1))
  const now = { basis, ownBasis, count, untilMs, reason: failure }
  return { good, failing: { ...others, [play]: now } }
}
