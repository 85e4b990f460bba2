// The increase of monotonic counters over the last few minutes, so that an old failure, such as one
// at boot, is not reported forever.
import type { Clock } from '../../../shared/sys/clock.ts'

/** About ten beacons from each neighbour (BEACON_INTERVAL_MS). */
export const RECENT_MS = 5 * 60_000
/** The sampling interval, and so the precision of the window. */
const MIN_INTERVAL_MS = 30_000

type Counts = ReadonlyMap<string, number>

export class RecentCounts {
  readonly #clock: Clock
  readonly #read: () => Counts
  /** Oldest first. Of the samples from before the window, only the newest is retained. */
  readonly #samples: { readonly atMs: number; readonly counts: Counts }[] = []

  constructor(clock: Clock, read: () => Counts) {
    this.#clock = clock
    this.#read = read
  }

  /** Takes a sample if one is due. Call it more often than the sampling interval. */
  note(): void {
    const atMs = this.#clock.now()
    const last = this.#samples.at(-1)
    if (last !== undefined && atMs - last.atMs < MIN_INTERVAL_MS) return
    this.#samples.push({ atMs, counts: new Map(this.#read()) })
    while ((this.#samples[1]?.atMs ?? atMs) <= atMs - RECENT_MS) this.#samples.shift()
  }

  counts(): Record<string, number> {
    const untilMs = this.#clock.now() - RECENT_MS
    const before = this.#samples.findLast(({ atMs }) => atMs <= untilMs)?.counts
    const grown = [...this.#read()].map(([name, count]): [string, number] => [
      name,
      count - (before?.get(name) ?? 0),
    ])
    return Object.fromEntries(grown.filter(([, count]) => count > 0))
  }
}
