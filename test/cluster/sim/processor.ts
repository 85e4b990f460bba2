// Cores that all simulated processes share, in turns: whatever a process handles takes its time and
// waits for what the process did before. So a machine that is short of time can be simulated, and
// whom all others ask gets no more of it than they. Not here: what is handled (world.ts).
import type { Suite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'

export interface ProcessorOptions {
  readonly cores: number
  /** What a process takes to start, for a datagram, and for a timer that is due. */
  readonly startMs: number
  readonly datagramMs: number
  readonly wakeMs: number
  /** What it takes besides for each use of cryptography. */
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

/** A process that has run so long lets others run. */
const TURN_MS = 3
/** A socket holds no more datagrams that wait to be read. */
const WAITING_MOST = 2000

export class Processor {
  readonly #after: (delayMs: number, action: () => void) => void
  readonly #suiteMs: NonNullable<ProcessorOptions['suiteMs']>
  #idle: number
  readonly #lines = new Map<object, Line>()
  /** Lines whose process waits for a core, the first in turn first. */
  readonly #ready: Line[] = []
  /** What the action that runs has taken besides. */
  #moreMs = 0

  constructor(options: ProcessorOptions, after: (delayMs: number, action: () => void) => void) {
    this.#idle = options.cores
    this.#suiteMs = options.suiteMs ?? {}
    this.#after = after
  }

  /** Whether a datagram for the process is lost, as it has too much to do. */
  isFull(process: object): boolean {
    return (this.#lines.get(process)?.waiting.length ?? 0) >= WAITING_MOST
  }

  /** Does an action once the process had so much time for it. */
  work(process: object, costMs: number, action: () => void): void {
    const line = this.#lines.get(process) ?? { waiting: [], isRunning: false }
    this.#lines.set(process, line)
    line.waiting.push({ leftMs: costMs, action })
    if (line.isRunning || line.waiting.length > 1) return
    this.#ready.push(line)
    this.#next()
  }

  /** The same, and each use takes its time of the process whose action runs. */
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
