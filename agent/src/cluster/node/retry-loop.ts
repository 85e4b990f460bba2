// Something that is done again whenever what it rests on has changed: what comes together is taken
// together, what changes meanwhile is seen by looking again, and what failed is tried again. Not
// here: what is done.
import type { Clock } from '../../shared/sys/clock.ts'

export interface RetryLoopPort {
  readonly clock: Clock
  /** A name of all that it rests on, as it is now; undefined while there is nothing to do. */
  readonly wanted: () => string | undefined
  /** Does it to its end; false when it failed, undefined when it was not to be done after all. */
  readonly run: () => Promise<boolean | undefined>
  /** Once for all failures that follow one another. */
  readonly onFailure: () => void
  readonly togetherMs: number
  /** After the first failure; after each further one twice as long, up to the other. */
  readonly againMs: number
  readonly againMostMs: number
}

/** As long as more comes it is waited for, so many times as long. */
const TOGETHER_MOST = 4
/**
 * Where something changes all the time, more is taken together: so many runs one after the other
 * double the wait, and each of these times without one makes up for a run.
 */
const RESTLESS_RUNS = 8
const REST_MS = 10_000
const RESTLESS_MOST = 6 * RESTLESS_RUNS

export class RetryLoop {
  readonly #port: RetryLoopPort
  #cancel: (() => void) | undefined
  #isRunning = false
  #isClosed = false
  #failures = 0
  #isTold = false
  /** Runs that no rest has made up for, and when the last one ended. */
  #restless = 0
  #endedMs = Number.NEGATIVE_INFINITY
  /** Since when changes are waited for. */
  #sinceMs = 0
  /** What the last run that went well was about. */
  #done: string | undefined
  /** What the last run was about, where it failed. */
  #failed: string | undefined
  #seen: string | undefined

  constructor(port: RetryLoopPort) {
    this.#port = port
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  /** It runs, or has a change that it has not tried yet. */
  get isBusy(): boolean {
    return this.#isRunning || ![undefined, this.#done, this.#failed].includes(this.#port.wanted())
  }

  /** What the run under way rests on is not all any more. */
  get isMoreDue(): boolean {
    return this.#isRunning && this.#port.wanted() !== this.#done
  }

  /** Something may have changed. What is to be tried again later is tried at once where it has. */
  look(): void {
    if (this.#isRunning) return
    const { clock, wanted } = this.#port
    const togetherMs = this.#togetherMs
    const isPause = this.#cancel !== undefined && this.#failed !== undefined
    if (isPause && this.#failed === wanted()) return
    if (this.#cancel === undefined || isPause) this.#sinceMs = clock.now()
    else if (clock.now() - this.#sinceMs > TOGETHER_MOST * togetherMs) return
    this.#failed = undefined
    this.#in(togetherMs)
  }

  /** The same, but news that change nothing for it do not put off a run that is due. */
  lookIfChanged(): void {
    const what = this.#port.wanted()
    const isSame = what === this.#seen && this.#cancel !== undefined
    this.#seen = what
    if (!isSame) this.look()
  }

  /** It is not as it was left, though nothing else has changed. */
  again(): void {
    this.#done = undefined
    this.#failed = undefined
    if (!this.#isRunning) this.#in(0)
  }

  get #togetherMs(): number {
    const doublings = Math.floor(this.#restlessNow / RESTLESS_RUNS)
    return this.#port.togetherMs * 2 ** doublings
  }

  get #restlessNow(): number {
    const rests = (this.#port.clock.now() - this.#endedMs) / REST_MS
    return Math.max(0, this.#restless - rests)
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
    const { clock, wanted, run, onFailure, againMs, againMostMs } = this.#port
    const what = wanted()
    if (what === undefined || what === this.#done) return
    this.#isRunning = true
    this.#restless = Math.min(this.#restlessNow + 1, RESTLESS_MOST)
    this.#done = what
    const end = await run().catch(() => false)
    const isGood = end === true
    const isAskedAgain = this.#done === undefined
    this.#isRunning = false
    this.#endedMs = clock.now()
    const delayMs = Math.min(againMs * 2 ** this.#failures, againMostMs)
    this.#failures = isGood ? 0 : this.#failures + 1
    this.#failed = isGood ? undefined : what
    if (!isGood) this.#done = undefined
    if (end === false && !this.#isTold && !this.#isClosed) onFailure()
    if (end !== undefined) this.#isTold = !end
    // What has changed meanwhile is seen by looking again.
    this.#in(isGood || isAskedAgain || wanted() !== what ? this.#togetherMs : delayMs)
  }

  close(): void {
    this.#isClosed = true
    this.#cancel?.()
  }
}
