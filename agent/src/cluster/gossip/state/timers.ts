// Named virtual timers. Setting a name again reschedules it. The caller supplies the time, runs the
// timers that are due, and asks when to wake next.

interface Entry {
  readonly atMs: number
  readonly order: number
  readonly name: string
  readonly action: () => void
}

/** The heap is compacted when stale entries outnumber live ones by more than this. */
const MAX_STALE = 64

/** A heap ordered by time and then by insertion, so that runs are deterministic. */
export class Timers {
  readonly #heap: Entry[] = []
  readonly #current = new Map<string, Entry>()
  #order = 0

  set(name: string, atMs: number, action: () => void): void {
    const entry = { atMs, order: this.#order++, name, action }
    this.#current.set(name, entry)
    this.#push(entry)
    if (this.#heap.length > MAX_STALE + 2 * this.#current.size) this.#dropAllStale()
  }

  cancel(name: string): void {
    this.#current.delete(name)
  }

  has(name: string): boolean {
    return this.#current.has(name)
  }

  /** Undefined if the timer is not set. */
  dueMs(name: string): number | undefined {
    return this.#current.get(name)?.atMs
  }

  /** False if the timer is not set. */
  isDueBy(name: string, atMs: number): boolean {
    return (this.dueMs(name) ?? Number.POSITIVE_INFINITY) <= atMs
  }

  /** The heap's size, including stale entries. */
  get size(): number {
    return this.#heap.length
  }

  /** When the next entry is due; undefined when there is none. */
  nextMs(): number | undefined {
    this.#dropStale()
    return this.#heap[0]?.atMs
  }

  /** Runs the timers due at `nowMs` in order, including due timers that they set. */
  runDue(nowMs: number): void {
    for (;;) {
      this.#dropStale()
      const first = this.#heap[0]
      if (first === undefined || first.atMs > nowMs) return
      this.#pop()
      this.#current.delete(first.name)
      first.action()
    }
  }

  /** Entries that were moved or cancelled stay in the heap until they come to its top. */
  #dropStale(): void {
    for (;;) {
      const first = this.#heap[0]
      if (first === undefined || this.#current.get(first.name) === first) return
      this.#pop()
    }
  }

  /** Compacts the heap, which a frequently rescheduled timer would otherwise fill. */
  #dropAllStale(): void {
    for (const entry of this.#heap.splice(0)) {
      if (this.#current.get(entry.name) === entry) this.#push(entry)
    }
  }

  #push(entry: Entry): void {
    const heap = this.#heap
    let at = heap.length
    heap.push(entry)
    while (at > 0) {
      const up = (at - 1) >> 1
      const parent = heap[up] as Entry
      if (!isBefore(entry, parent)) break
      heap[at] = parent
      at = up
    }
    heap[at] = entry
  }

  #pop(): void {
    const heap = this.#heap
    const last = heap.pop()
    if (last === undefined || heap.length === 0) return
    let at = 0
    for (;;) {
      const left = 2 * at + 1
      if (left >= heap.length) break
      const right = left + 1
      const [a, b] = [heap[left] as Entry, heap[right]]
      const [child, index] = b !== undefined && isBefore(b, a) ? [b, right] : [a, left]
      if (!isBefore(child, last)) break
      heap[at] = child
      at = index
    }
    heap[at] = last
  }
}

function isBefore(a: Entry, b: Entry): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order)
}
