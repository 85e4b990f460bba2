// Keeps transfers from starving the node. They run in the agent, which has priority on the CPU, and
// on the event loop that renews its leases.
import type { Hash } from 'node:crypto'
import { type Clock, pause } from '../../shared/sys/clock.ts'
import { afterReading } from '../../shared/sys/event-loop.ts'
import { ownCpu } from '../../shared/sys/machine.ts'

/** The most that is hashed or sent between two rests. */
export const SLICE_BYTES = 256 * 1024
/** The agent's share of all cores during a transfer. Its one loop exceeds it only on one core. */
const CPU_SHARE = 0.5
/** A timer is too coarse for a shorter pause. */
const MIN_PAUSE_MS = 10
/** A chunk has 16 slices, and has to be served within a minute even by an agent that is busy. */
const MAX_PAUSE_MS = 1000
const MAX_EXCESS_MS = 10_000

export class Pacer {
  readonly #clock: Clock
  readonly #cpu: typeof ownCpu
  readonly #cores: number
  #last: { readonly atMs: number; readonly usedMs: number }
  /** The idle time that would bring the agent back to its share. */
  #excessMs = 0

  constructor(clock: Clock, cpu = ownCpu) {
    this.#clock = clock
    this.#cpu = cpu
    this.#cores = cpu.cores()
    this.#last = { atMs: clock.now(), usedMs: cpu.usedMs() }
  }

  /** Lets the event loop take a turn, and pauses while the agent is above its share of the CPU. */
  rest(): Promise<void> {
    const [before, now] = [this.#last, { atMs: this.#clock.now(), usedMs: this.#cpu.usedMs() }]
    const fairMs = (now.usedMs - before.usedMs) / (CPU_SHARE * this.#cores)
    const excessMs = this.#excessMs + fairMs - (now.atMs - before.atMs)
    this.#last = now
    this.#excessMs = Math.min(Math.max(excessMs, 0), MAX_EXCESS_MS)
    if (excessMs < MIN_PAUSE_MS) return new Promise((resolve) => afterReading(resolve))
    return pause(this.#clock, Math.min(excessMs, MAX_PAUSE_MS))
  }
}

/** Feeds `bytes` to the hashes in slices, with a rest after each. */
export async function hashPaced(
  pacer: Pick<Pacer, 'rest'>,
  bytes: Buffer,
  ...hashes: readonly Hash[]
): Promise<void> {
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
    for (const hash of hashes) hash.update(bytes.subarray(at, at + SLICE_BYTES))
    await pacer.rest()
  }
}
