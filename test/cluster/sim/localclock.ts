// A simulated machine's monotonic clock. It has its own offset and rate, and stops during suspend.

export class LocalClock {
  #offsetMs: number
  #rate = 1
  #stoppedAtMs: number | undefined

  constructor(offsetMs: number) {
    this.#offsetMs = offsetMs
  }

  get isStopped(): boolean {
    return this.#stoppedAtMs !== undefined
  }

  /** The local time at a given simulation time. */
  at(nowMs: number): number {
    return this.#offsetMs + this.#rate * (this.#stoppedAtMs ?? nowMs)
  }

  /** The simulation time at which the clock reaches `localMs`. */
  whenAt(localMs: number): number {
    return (localMs - this.#offsetMs) / this.#rate
  }

  /** Changes the rate without a jump. */
  setRate(rate: number, nowMs: number): void {
    this.#offsetMs += (this.#rate - rate) * (this.#stoppedAtMs ?? nowMs)
    this.#rate = rate
  }

  stop(nowMs: number): void {
    this.#stoppedAtMs ??= nowMs
  }

  goOn(nowMs: number): void {
    this.#offsetMs -= this.#rate * (nowMs - (this.#stoppedAtMs ?? nowMs))
    this.#stoppedAtMs = undefined
  }
}
