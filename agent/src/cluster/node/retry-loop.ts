// Reruns a task whenever its inputs change. Changes are debounced, a change during a run causes
// another run, and failures are retried with backoff.
import type { Clock } from '../../shared/sys/clock.ts'

export interface RetryLoopPort {
  readonly clock: Clock
  /** A fingerprint of the task's current inputs, or undefined if there is nothing to do. */
  readonly wanted: () => string | undefined
  /** Runs the task. Resolves to false if it failed, or undefined if it was skipped. */
  readonly run: () => Promise<boolean | undefined>
  /** Called once for each series of consecutive failures. */
  readonly onFailure: () => void
  readonly togetherMs: number
  /** The first retry delay. It doubles with each failure, up to `maxRetryMs`. */
  readonly retryMs: number
  readonly maxRetryMs: number
}

/** Further changes stop postponing a run after this many debounce delays. */
const MAX_DEBOUNCES = 4
/**
 * The debounce delay grows under constant change: it doubles for every RUNS_PER_DOUBLING runs, and
 * each IDLE_DECAY_MS of idle time cancels one run.
 */
const RUNS_PER_DOUBLING = 8
const IDLE_DECAY_MS = 10_000
const MAX_RECENT_RUNS = 6 * RUNS_PER_DOUBLING

export class RetryLoop {
  readonly #port: RetryLoopPort
  #cancel: (() => void) | undefined
  #isRunning = false
  #isClosed = false
  #failures = 0
  #isTold = false
  /** The number of runs that idle time has not yet cancelled. */
  #recentRuns = 0
  #endedMs = Number.NEGATIVE_INFINITY
  /** When the current debounce began. */
  #sinceMs = 0
  /** The fingerprint of the current run, or of the last one if it succeeded. */
  #done: string | undefined
  /** The fingerprint of the last run, if it failed. */
  #failed: string | undefined
  #seen: string | undefined

  constructor(port: RetryLoopPort) {
    this.#port = port
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  /** Whether the task is running, or has a change that it has not tried yet. */
  get isBusy(): boolean {
    return this.#isRunning || ![undefined, this.#done, this.#failed].includes(this.#port.wanted())
  }

  /** Whether the inputs have changed during the current run. */
  get isMoreDue(): boolean {
    return this.#isRunning && this.#port.wanted() !== this.#done
  }

  /** Call when the inputs may have changed. A real change cuts a retry backoff short. */
  look(): void {
    if (this.#isRunning) return
    const { clock, wanted } = this.#port
    const togetherMs = this.#togetherMs
    const isPause = this.#cancel !== undefined && this.#failed !== undefined
    if (isPause && this.#failed === wanted()) return
    if (this.#cancel === undefined || isPause) this.#sinceMs = clock.now()
    else if (clock.now() - this.#sinceMs > MAX_DEBOUNCES * togetherMs) return
    this.#failed = undefined
    this.#in(togetherMs)
  }

  /** Like `look`, but does not postpone a scheduled run if the inputs are unchanged. */
  lookIfChanged(): void {
    const what = this.#port.wanted()
    const isSame = what === this.#seen && this.#cancel !== undefined
    this.#seen = what
    if (!isSame) this.look()
  }

  /** Forces a run with unchanged inputs, as when the result has drifted. */
  again(): void {
    this.#done = undefined
    this.#failed = undefined
    if (!this.#isRunning) this.#in(0)
  }

  get #togetherMs(): number {
    const doublings = Math.floor(this.#restlessNow / RUNS_PER_DOUBLING)
    return this.#port.togetherMs * 2 ** doublings
  }

  get #restlessNow(): number {
    const rests = (this.#port.clock.now() - this.#endedMs) / IDLE_DECAY_MS
    return Math.max(0, this.#recentRuns - rests)
  }

  #in(delayMs: number): void {
    this.#cancel?.()
    if (this.#isClosed) return
    this.#cancel = this.#port.clock.after(delayMs, () => {
      this.#cancel = undefined
      void this.#run()
    })
  }

  async #run(): Promise<void> {
    const { clock, wanted, run, onFailure, retryMs, maxRetryMs } = this.#port
    const what = wanted()
    if (what === undefined || what === this.#done) return
    this.#isRunning = true
    this.#recentRuns = Math.min(this.#restlessNow + 1, MAX_RECENT_RUNS)
    this.#done = what
    const end = await run().catch(() => false)
    const isGood = end === true
    const isAskedAgain = this.#done === undefined
    this.#isRunning = false
    this.#endedMs = clock.now()
    const delayMs = Math.min(retryMs * 2 ** this.#failures, maxRetryMs)
    this.#failures = isGood ? 0 : this.#failures + 1
    this.#failed = isGood ? undefined : what
    if (!isGood) this.#done = undefined
    if (end === false && !this.#isTold && !this.#isClosed) onFailure()
    if (end !== undefined) this.#isTold = !end
    // Always check again, to pick up changes made during the run.
    this.#in(isGood || isAskedAgain || wanted() !== what ? this.#togetherMs : delayMs)
  }

  close(): void {
    this.#isClosed = true
    this.#cancel?.()
  }
}
