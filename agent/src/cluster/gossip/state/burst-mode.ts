// Whether very much is new here, as when a whole room is switched on: then news go in steps, papers
// that can wait do so, and answers may take longer. Not here: what each part does about it.
import {
  AFTER_BURST_MS,
  BURST_FAST_MOST,
  BURST_GOES_ON_MS,
  BURST_MS,
  BURST_PERIODS,
  BURST_SLOWNESS,
  burstFrom,
  REPORTED_BURST_MS,
} from './config.ts'
import type { MemberTable } from './member-table.ts'
import type { Runtime } from './runtime.ts'

/** Twice as many as make a storm among most members. */
const NOTED_MOST = 2048

export class BurstMode {
  readonly #runtime: Runtime
  readonly #roster: MemberTable
  /** When the newest were noted, enough of them to tell a storm. */
  readonly #newestMs: number[] = []
  /** When the first came of those that came one after another, and for how long they keep us busy. */
  #firstMs = Number.NEGATIVE_INFINITY
  #busyUntilMs = Number.NEGATIVE_INFINITY
  #lastMs = Number.NEGATIVE_INFINITY
  /** When it last had all that makes a storm. */
  #wholeMs = Number.NEGATIVE_INFINITY
  /** When somebody has said that many come. */
  #toldMs = Number.NEGATIVE_INFINITY
  /** When each slot of news was last noted there, the oldest first. */
  readonly #notedMs = new Map<string, number>()

  constructor(runtime: Runtime, roster: MemberTable) {
    this.#runtime = runtime
    this.#roster = roster
  }

  isOn(): boolean {
    const { nowMs } = this.#runtime.moment
    const from = burstFrom(this.#roster.count())
    if (this.#areNew(from)) this.#wholeMs = nowMs
    // Who has little time reads slowly what it brings: less is enough for it to go on a while.
    const goesOn = nowMs - this.#wholeMs < BURST_GOES_ON_MS
    const isNow = this.#isTold() || (goesOn && this.#areNew(Math.ceil(from / 4)))
    if (isNow) this.#lastMs = nowMs
    return isNow
  }

  /** Times as long as usual that rounds take, of probes and of looking for who is lost. */
  get periods(): number {
    return this.#isOfMany() ? BURST_PERIODS : 1
  }

  /** Times as long as usual that answers may take. */
  get slowness(): number {
    return this.#isOfMany() ? BURST_SLOWNESS : 1
  }

  #isOfMany(): boolean {
    return this.isOn() && this.areMany()
  }

  /** Few that come at once answer as fast as ever. */
  areMany(): boolean {
    return this.#isTold() || this.#roster.count() > BURST_FAST_MOST
  }

  #isTold(): boolean {
    return this.#runtime.moment.nowMs - this.#toldMs < REPORTED_BURST_MS
  }

  #areNew(count: number): boolean {
    const first = this.#newestMs[this.#newestMs.length - count]
    return first !== undefined && this.#runtime.moment.nowMs - first < BURST_MS
  }

  /**
   * It is on, or was a moment ago, and what came one after another ended no longer ago than it took
   * to come: many are still busy with it. Who starts alone hears of all at once, and nobody is.
   */
  areBusy(): boolean {
    const { nowMs } = this.#runtime.moment
    if (!this.isOn() && nowMs - this.#lastMs >= AFTER_BURST_MS) return false
    return this.#isTold() || nowMs <= this.#busyUntilMs
  }

  /** Who has just come has not seen yet what others are busy with. */
  told(): void {
    this.#toldMs = this.#runtime.moment.nowMs
  }

  /** Something is new in a slot; each once in a while: who says much of itself is no storm. */
  note(slot: string): void {
    const { nowMs } = this.#runtime.moment
    if (nowMs - (this.#notedMs.get(slot) ?? Number.NEGATIVE_INFINITY) < BURST_MS) return
    this.#notedMs.delete(slot)
    this.#notedMs.set(slot, nowMs)
    if (nowMs - (this.#newestMs.at(-1) ?? this.#firstMs) > BURST_MS) this.#firstMs = nowMs
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs + (nowMs - this.#firstMs))
    this.#newestMs.push(nowMs)
    if (this.#newestMs.length <= NOTED_MOST) return
    this.#newestMs.splice(0, NOTED_MOST / 2)
    for (const old of [...this.#notedMs.keys()].slice(0, NOTED_MOST / 2)) {
      this.#notedMs.delete(old)
    }
  }
}
