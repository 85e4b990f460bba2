// This node's plays start one after another, so that a change of many roles cannot starve it.
import type { Clock } from '../../../shared/sys/clock.ts'

/** A longer play mostly waits for something, so the next starts. The host lock orders real runs. */
const TURN_MS = 20_000

/** `urgent` starts at once. `early` waits, but before all that are `normal`. */
export type Priority = 'urgent' | 'early' | 'normal'

export class PlayQueue {
  readonly #clock: Clock
  readonly #waiting: { readonly priority: Priority; readonly start: () => void }[] = []
  #running = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Resolves to the function that ends the turn. An urgent play starts at once, and holds back
   * those that have not started. So does one whose `signal` is aborted, in order to end.
   */
  enter(priority: Priority, signal: AbortSignal): Promise<() => void> {
    return new Promise((resolve) => {
      const start = (): void => {
        signal.removeEventListener('abort', start)
        this.#waiting.splice(this.#waiting.indexOf(entry), 1)
        resolve(this.#beginTurn())
      }
      const entry = { priority, start }
      this.#waiting.push(entry)
      signal.addEventListener('abort', start)
      if (priority === 'urgent' || signal.aborted || this.#running === 0) start()
    })
  }

  #beginTurn(): () => void {
    let isOver = false
    const end = (): void => {
      if (isOver) return
      isOver = true
      cancel()
      if (--this.#running > 0) return
      const next = this.#waiting.find(({ priority }) => priority === 'early') ?? this.#waiting[0]
      next?.start()
    }
    const cancel = this.#clock.after(TURN_MS, end)
    this.#running++
    return end
  }
}
