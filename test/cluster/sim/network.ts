// A simulated datagram network in which every fault is a named option. Delivery and delay are
// decided when a datagram is sent.
import type { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'

export interface NetworkOptions {
  /** The share of datagrams lost in each direction. */
  readonly loss: number
  readonly minDelayMs: number
  /** The delay above the minimum is exponential, which reorders datagrams sent close together. */
  readonly delayMeanMs: number
  /** Share of datagrams that arrive twice. */
  readonly duplicates: number
  /** The share of datagrams with one flipped bit. */
  readonly corruption: number
}

export const QUIET: NetworkOptions = {
  loss: 0,
  minDelayMs: 0.1,
  delayMeanMs: 0.2,
  duplicates: 0,
  corruption: 0,
}

/** The cap on a datagram's delay. */
const MAX_DELAY_MS = 3000

export class Network {
  options: NetworkOptions
  readonly #prng: Prng
  /** The blocked directions, as `from>to`. */
  readonly #cut = new Set<string>()
  /** Extra loss per node, for incoming (`deaf`) and outgoing (`mute`) datagrams. */
  readonly deaf = new Map<number, number>()
  readonly mute = new Map<number, number>()

  constructor(options: NetworkOptions, prng: Prng) {
    this.options = options
    this.#prng = prng
  }

  /** The delay and bytes of each copy of a datagram that arrives. Empty if it is lost. */
  ways(from: number, to: number, bytes: Uint8Array): { delayMs: number; bytes: Uint8Array }[] {
    if (this.#cut.has(`${from}>${to}`)) return []
    const { loss, duplicates, corruption } = this.options
    const kept = (1 - loss) * (1 - (this.mute.get(from) ?? 0)) * (1 - (this.deaf.get(to) ?? 0))
    if (kept < 1 && this.#prng.fraction() >= kept) return []
    const arrivals = [{ delayMs: this.#delayMs(), bytes }]
    if (duplicates > 0 && this.#prng.fraction() < duplicates) {
      arrivals.push({ delayMs: this.#delayMs(), bytes })
    }
    if (corruption > 0 && this.#prng.fraction() < corruption) {
      const turned = new Uint8Array(bytes)
      const at = this.#prng.below(turned.length)
      turned[at] = (turned[at] as number) ^ (1 << this.#prng.below(8))
      arrivals.push({ delayMs: this.#delayMs(), bytes: turned })
      arrivals.shift()
    }
    return arrivals
  }

  cut(from: number, to: number): void {
    this.#cut.add(`${from}>${to}`)
  }

  /** Partitions the two groups from each other. */
  split(a: readonly number[], b: readonly number[]): void {
    for (const one of a) {
      for (const other of b) {
        this.cut(one, other)
        this.cut(other, one)
      }
    }
  }

  heal(): void {
    this.#cut.clear()
    this.deaf.clear()
    this.mute.clear()
  }

  #delayMs(): number {
    const { minDelayMs, delayMeanMs } = this.options
    const drawn = -Math.log(1 - this.#prng.fraction()) * delayMeanMs
    return Math.min(minDelayMs + drawn, MAX_DELAY_MS)
  }
}
