// The simulator's event queue, a heap ordered by time and then by insertion, and process clocks
// whose timers use it.
import type { Clock } from '../../../agent/src/shared/sys/clock.ts'

interface Entry {
  readonly atMs: number
  readonly order: number
  readonly action: () => void
}

export class Queue {
  readonly #heap: Entry[] = []
  #order = 0

  /** Runs all events up to `untilMs` in order, setting `clock` to the time of each. */
  run(untilMs: number, clock: { nowMs: number }): void {
    for (;;) {
      const nextMs = this.#heap[0]?.atMs
      if (nextMs === undefined || nextMs > untilMs) break
      clock.nowMs = nextMs
      this.#take()?.action()
    }
    clock.nowMs = untilMs
  }

  at(atMs: number, action: () => void): void {
    const heap = this.#heap
    const entry = { atMs, order: this.#order++, action }
    let place = heap.length
    heap.push(entry)
    while (place > 0) {
      const up = (place - 1) >> 1
      const parent = heap[up] as Entry
      if (!isBefore(entry, parent)) break
      heap[place] = parent
      place = up
    }
    heap[place] = entry
  }

  #take(): Entry | undefined {
    const heap = this.#heap
    const first = heap[0]
    const last = heap.pop()
    if (first === undefined || last === undefined || heap.length === 0) return first
    let place = 0
    for (;;) {
      const left = 2 * place + 1
      if (left >= heap.length) break
      const [a, b] = [heap[left] as Entry, heap[left + 1]]
      const [child, at] = b !== undefined && isBefore(b, a) ? [b, left + 1] : [a, left]
      if (!isBefore(child, last)) break
      heap[place] = child
      place = at
    }
    heap[place] = last
    return first
  }
}

interface Time {
  readonly nowMs: number
  at(atMs: number, action: () => void): void
}

/** The clock of a process, whose timers end with it. */
export function clockOf(time: Time, process: { life: number }): Pick<Clock, 'now' | 'after'> {
  const { life } = process
  return {
    now: () => time.nowMs,
    after: (delayMs, callback) => {
      let isWanted = true
      time.at(time.nowMs + delayMs, () => isWanted && process.life === life && callback())
      return () => {
        isWanted = false
      }
    },
  }
}

function isBefore(a: Entry, b: Entry): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order)
}
