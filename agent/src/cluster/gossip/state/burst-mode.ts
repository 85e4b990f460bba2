// Detects a burst of updates, as when a room of machines is switched on. During a burst, broadcasts
// are batched, receipts are deferred and timeouts are longer.
import {
  AFTER_BURST_MS,
  BURST_GOES_ON_MS,
  BURST_MS,
  BURST_PERIODS,
  BURST_SLOWNESS,
  burstFrom,
  MAX_BURST_FAST,
  REPORTED_BURST_MS,
} from './config.ts'
import type { MemberTable } from './member-table.ts'
import type { Runtime } from './runtime.ts'

/** More than twice the burst threshold of the largest cluster. */
const MAX_NOTED = 2048

export class BurstMode {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  /** The times of the most recent updates. */
  readonly #newestMs: number[] = []
  /** When the current run of updates began. Peers count as busy with it until #busyUntilMs. */
  #firstMs = Number.NEGATIVE_INFINITY
  #busyUntilMs = Number.NEGATIVE_INFINITY
  #lastMs = Number.NEGATIVE_INFINITY
  /** When the full burst threshold was last reached. */
  #wholeMs = Number.NEGATIVE_INFINITY
  /** When a peer last reported a burst. */
  #toldMs = Number.NEGATIVE_INFINITY
  /** When each broadcast slot was last counted, oldest first. */
  readonly #notedMs = new Map<string, number>()

  constructor(runtime: Runtime, memberTable: MemberTable) {
    this.#runtime = runtime
    this.#memberTable = memberTable
  }

  isOn(): boolean {
    const { nowMs } = this.#runtime.moment
    const from = burstFrom(this.#memberTable.count())
    if (this.#areNew(from)) this.#wholeMs = nowMs
    // An overloaded node reads updates slowly, so a lower rate sustains a burst for a while.
    const goesOn = nowMs - this.#wholeMs < BURST_GOES_ON_MS
    const isNow = this.#isTold() || (goesOn && this.#areNew(Math.ceil(from / 4)))
    if (isNow) this.#lastMs = nowMs
    return isNow
  }

  /** The factor applied to the probe and reconnect intervals. */
  get periods(): number {
    return this.#isOfMany() ? BURST_PERIODS : 1
  }

  /** The factor applied to probe timeouts. */
  get slowness(): number {
    return this.#isOfMany() ? BURST_SLOWNESS : 1
  }

  #isOfMany(): boolean {
    return this.isOn() && this.areMany()
  }

  /** Whether the cluster is large enough for a burst to slow down replies. */
  areMany(): boolean {
    return this.#isTold() || this.#memberTable.count() > MAX_BURST_FAST
  }

  #isTold(): boolean {
    return this.#runtime.moment.nowMs - this.#toldMs < REPORTED_BURST_MS
  }

  #areNew(count: number): boolean {
    const first = this.#newestMs[this.#newestMs.length - count]
    return first !== undefined && this.#runtime.moment.nowMs - first < BURST_MS
  }

  /**
   * Whether peers are probably still busy with a current or recent burst. After a run of updates
   * they count as busy for as long again as it lasted. A node that starts alone gets all updates at
   * once, so that period is negligible.
   */
  areBusy(): boolean {
    const { nowMs } = this.#runtime.moment
    if (!this.isOn() && nowMs - this.#lastMs >= AFTER_BURST_MS) return false
    return this.#isTold() || nowMs <= this.#busyUntilMs
  }

  /** Records a peer's report of a burst, which a newcomer cannot yet have seen for itself. */
  told(): void {
    this.#toldMs = this.#runtime.moment.nowMs
  }

  /** Counts an update, once per slot and BURST_MS, so that one noisy node cannot cause a burst. */
  note(slot: string): void {
    const { nowMs } = this.#runtime.moment
    if (nowMs - (this.#notedMs.get(slot) ?? Number.NEGATIVE_INFINITY) < BURST_MS) return
    this.#notedMs.delete(slot)
    this.#notedMs.set(slot, nowMs)
    if (nowMs - (this.#newestMs.at(-1) ?? this.#firstMs) > BURST_MS) this.#firstMs = nowMs
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs + (nowMs - this.#firstMs))
    this.#newestMs.push(nowMs)
    if (this.#newestMs.length <= MAX_NOTED) return
    this.#newestMs.splice(0, MAX_NOTED / 2)
    for (const old of [...this.#notedMs.keys()].slice(0, MAX_NOTED / 2)) {
      this.#notedMs.delete(old)
    }
  }
}
