// A single timer for a component that knows its next deadline. An idle agent's cost depends far
// more on how often it wakes with cold caches than on the work that it then does.
import type { Clock } from './clock.ts'

export class Alarm {
  readonly #clock: Clock
  readonly #now: () => number
  readonly #ring: () => void
  #atMs = Number.POSITIVE_INFINITY
  #cancel: () => void = () => undefined

  /** Times are milliseconds by `now`, which need not be the clock that counts the wait. */
  constructor(clock: Clock, ring: () => void, now = (): number => clock.now()) {
    this.#clock = clock
    this.#now = now
    this.#ring = ring
  }

  /** Rings at this time and not at the one that was set before, be that earlier or later. */
  set(atMs: number): void {
    if (atMs === this.#atMs) return
    // Node wakes at the time of a cancelled timer all the same, unless another has fired since.
    if (atMs > this.#atMs) this.#clock.after(0, () => undefined)
    this.#cancel()
    this.#atMs = atMs
    this.#cancel = this.#clock.after(Math.max(0, atMs - this.#now()), () => {
      this.#atMs = Number.POSITIVE_INFINITY
      this.#ring()
    })
  }

  cancel(): void {
    this.#cancel()
    this.#atMs = Number.POSITIVE_INFINITY
  }
}
