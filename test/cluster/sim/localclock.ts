// The clock of a simulated machine that never goes back: from anywhere on, at a rate of its own,
// and still while the machine sleeps. Not here: the calendar (world.ts).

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

  /** What it shows at a time of the simulation. */
  at(nowMs: number): number {
    return this.#offsetMs + this.#rate * (this.#stoppedAtMs ?? nowMs)
  }

  /** The time of the simulation at which it will show so much. */
  whenAt(localMs: number): number {
    return (localMs - this.#offsetMs) / this.#rate
  }

  /** Another rate from now on, without a jump. */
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
