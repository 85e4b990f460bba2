// Enforces a minimum interval between repeats of a member's request.
import type { Clock } from '../../shared/sys/clock.ts'
import type { Refusal } from './stream.ts'

export const TOO_SOON: Refusal = {
  refused: 'busy',
  message: 'rate limit: this was requested a moment ago',
}

export class RateLimit {
  readonly #clock: Clock
  readonly #apartMs: number
  readonly #lastMs = new Map<string, number>()

  constructor(clock: Clock, apartMs: number) {
    this.#clock = clock
    this.#apartMs = apartMs
  }

  /** Whether the request keyed by `words` is allowed now. If so, the next interval starts. */
  isDue(...words: readonly string[]): boolean {
    const nowMs = this.#clock.now()
    const word = words.join(' ')
    const isDue = nowMs - (this.#lastMs.get(word) ?? Number.NEGATIVE_INFINITY) >= this.#apartMs
    if (isDue) this.#lastMs.set(word, nowMs)
    return isDue
  }
}
