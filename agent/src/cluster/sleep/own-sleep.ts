// This node's own sleep: what it announces, and the file that holds jobs back until it has caught up.
import { join } from 'node:path'
import type { Clock } from '../../shared/sys/clock.ts'
import { writeDurable } from '../../shared/sys/durable-write.ts'
import { fileKind, removeFile } from '../../shared/sys/files.ts'
import type { Card, SleepReport } from '../node/published.ts'
import { Cached } from '../placement/stored.ts'

export class OwnSleep {
  readonly #clock: Clock
  readonly #flag: string
  readonly #stored: Cached<SleepReport & { readonly version: 1 }>
  /** When the node woke; undefined once it has caught up. */
  wokeMs: number | undefined

  constructor(clock: Clock, folder: string) {
    this.#clock = clock
    this.#flag = join(folder, 'asleep')
    this.#stored = new Cached(join(folder, 'sleep.json'), { version: 1 })
    if (fileKind(this.#flag) !== undefined) this.wake()
  }

  get report(): SleepReport | undefined {
    const { version: _, ...own } = this.#stored.value
    const report = this.wokeMs === undefined ? own : { ...own, isWaking: true }
    return Object.keys(report).length === 0 ? undefined : report
  }

  sleep(cards: readonly Card[]): void {
    writeDurable(this.#flag, Buffer.alloc(0), 0o600)
    this.#stored.set({ ...this.#stored.value, sinceS: this.#nowS, cards })
  }

  wake(): void {
    const { sleptS = 0, sinceS = this.#nowS } = this.#stored.value
    this.#stored.set({ version: 1, sleptS: sleptS + Math.max(this.#nowS - sinceS, 0) })
    this.wokeMs = this.#clock.now()
  }

  caughtUp(): void {
    removeFile(this.#flag)
    this.wokeMs = undefined
  }

  get #nowS(): number {
    return Math.floor(this.#clock.wall() / 1000)
  }
}
