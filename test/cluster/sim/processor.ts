// CPU cores that the simulated processes share round-robin, to model overload. Each input costs
// time and queues behind the process's earlier work. A node that all others contact gets no larger
// share than they do.
import type { Suite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'

export interface ProcessorOptions {
  readonly cores: number
  /** The CPU cost of starting, of a datagram and of a timer. */
  readonly startMs: number
  readonly datagramMs: number
  readonly wakeMs: number
  /** The extra CPU cost of each cryptographic operation. */
  readonly suiteMs?: Readonly<Partial<Record<keyof Suite, number>>>
}

interface Work {
  leftMs: number
  readonly action: () => void
}

interface Line {
  readonly waiting: Work[]
  isRunning: boolean
}

/** The time slice. */
const TURN_MS = 3
/** The capacity of a socket's receive queue, in datagrams. */
const MAX_WAITING = 2000

export class Processor {
  readonly #after: (delayMs: number, action: () => void) => void
  readonly #suiteMs: NonNullable<ProcessorOptions['suiteMs']>
  #idle: number
  readonly #lines = new Map<object, Line>()
  /** The run queue: the processes that wait for a core, in order. */
  readonly #ready: Line[] = []
  /** The extra cost that the running action has accumulated. */
  #moreMs = 0

  constructor(options: ProcessorOptions, after: (delayMs: number, action: () => void) => void) {
    this.#idle = options.cores
    this.#suiteMs = options.suiteMs ?? {}
    this.#after = after
  }

  /** Whether the process's queue is full, so that a datagram for it is dropped. */
  isFull(process: object): boolean {
    return (this.#lines.get(process)?.waiting.length ?? 0) >= MAX_WAITING
  }

  /** Runs an action once the process has had `costMs` of CPU time for it. */
  work(process: object, costMs: number, action: () => void): void {
    const line = this.#lines.get(process) ?? { waiting: [], isRunning: false }
    this.#lines.set(process, line)
    line.waiting.push({ leftMs: costMs, action })
    if (line.isRunning || line.waiting.length > 1) return
    this.#ready.push(line)
    this.#next()
  }

  /** Wraps a suite, so that each operation is charged to the running process. */
  charging(suite: Suite): Suite {
    const slow = Object.entries(this.#suiteMs).map(([name, costMs]) => {
      const original = suite[name as keyof Suite] as (...given: unknown[]) => unknown
      const charged = (...given: unknown[]): unknown => {
        this.#moreMs += costMs
        return original(...given)
      }
      return [name, charged]
    })
    return { ...suite, ...Object.fromEntries(slow) }
  }

  #next(): void {
    for (; this.#idle > 0; this.#idle--) {
      const line = this.#ready.shift()
      if (line === undefined) return
      line.isRunning = true
      this.#run(line, TURN_MS)
    }
  }

  #run(line: Line, leftMs: number): void {
    const [work] = line.waiting
    if (work === undefined || leftMs <= 0) return this.#yield(line)
    const sliceMs = Math.min(work.leftMs, leftMs)
    this.#after(sliceMs, () => {
      work.leftMs -= sliceMs
      if (work.leftMs <= 0) this.#finish(line, work)
      this.#run(line, leftMs - sliceMs)
    })
  }

  #finish(line: Line, { action }: Work): void {
    line.waiting.shift()
    this.#moreMs = 0
    action()
    if (this.#moreMs > 0) line.waiting.unshift({ leftMs: this.#moreMs, action: () => undefined })
  }

  #yield(line: Line): void {
    line.isRunning = false
    if (line.waiting.length > 0) this.#ready.push(line)
    this.#idle++
    this.#next()
  }
}
