// Makes an overloaded node start less work. Without it, work delays lease renewals, and each
// election causes more work: docs/development/decisions/0032-receipts.md.
import type { Clock } from '../../shared/sys/clock.ts'

/** The most members that a round visits concurrently. */
export const MAX_VISITS = 20
/** More than one, so that a member whose play hangs does not block the others. */
const MIN_VISITS = 2
/** After an overload, the limit on visits grows by one in this time. */
const RECOVERY_STEP_MS = 10_000
/** A lease is on probation if this node lost the same role within this time before winning it. */
const LOSS_REMEMBERED_MS = 60_000
/** Two hold times. It is less than a new leader waits anyway (leader/leadership.ts). */
const PROBATION_MS = 5000
/** In a large cluster, recomputing the view takes at most one part in this many of the time. */
const MAX_REST_FACTOR = 30
const MAX_REST_MS = 10_000
export const MIN_DEBOUNCE_MS = 50

export class Overload {
  readonly #clock: Clock
  readonly #slowness: () => number
  readonly #lostMs = new Map<string, number>()
  readonly #probationEndMs = new Map<string, number>()
  #overloadedMs = Number.NEGATIVE_INFINITY
  #passMs = 0

  /** `slowness` is above 1 while timers or replies are late (gossip/state/local-health.ts). */
  constructor(clock: Clock, slowness: () => number) {
    this.#clock = clock
    this.#slowness = slowness
  }

  leaseLost(role: string): void {
    this.#overloadedMs = this.#clock.now()
    this.#lostMs.set(role, this.#overloadedMs)
  }

  /** Returns the length of the lease's probation, or 0. */
  leaseWon(role: string): number {
    const nowMs = this.#clock.now()
    const lostMs = this.#lostMs.get(role) ?? Number.NEGATIVE_INFINITY
    const probationMs = nowMs - lostMs < LOSS_REMEMBERED_MS ? PROBATION_MS : 0
    this.#lostMs.delete(role)
    this.#probationEndMs.set(role, nowMs + probationMs)
    return probationMs
  }

  /** Such a lease starts no round and no service. It does keep a running service alive. */
  isOnProbation(role: string): boolean {
    return this.#clock.now() < (this.#probationEndMs.get(role) ?? Number.NEGATIVE_INFINITY)
  }

  /** How many members a round may visit concurrently now. */
  maxVisits(): number {
    this.#sample()
    const steps = Math.floor((this.#clock.now() - this.#overloadedMs) / RECOVERY_STEP_MS)
    return Math.min(MIN_VISITS + steps, MAX_VISITS)
  }

  /**
   * Records a pass over all members, and returns the debounce delay for the next. That also limits
   * how often this node publishes, and every member fetches what it publishes.
   */
  delayAfterPass(tookMs: number, members: number): number {
    this.#sample()
    this.#passMs += (tookMs - this.#passMs) / 4
    const restMs = Math.min(this.#passMs * Math.min(members, MAX_REST_FACTOR), MAX_REST_MS)
    return Math.max(restMs, Math.min(15 * members, 1000), MIN_DEBOUNCE_MS)
  }

  #sample(): void {
    if (this.#slowness() > 1) this.#overloadedMs = this.#clock.now()
  }
}
