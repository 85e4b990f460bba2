// Counts the votes of one round. A quorum is a majority of every voter set that may be in effect.

import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { VotersStatement } from '../protocol/statement.ts'
import type { KnownSet } from './quorum.ts'
import { hasMajority } from './quorum.ts'

export class Tally {
  readonly #sets = new Map<string, readonly NodeId[]>()
  readonly #voices = new Set<NodeId>()

  /**
   * Requires a majority of each of `sets`. Call it before every retry: the sets may have changed,
   * and voters no longer report a set as a successor once it is current.
   */
  needAll(sets: readonly (KnownSet | undefined)[]): void {
    for (const set of sets) if (set !== undefined) this.#sets.set(set.digest, set.voters)
  }

  /** Also requires a majority of a set that a voter has consented to, which may be in effect. */
  need(successor: readonly VotersStatement[]): void {
    for (const { digest, body } of successor) this.#sets.set(digest, body.voters)
  }

  add(voter: NodeId): void {
    this.#voices.add(voter)
  }

  get count(): number {
    return this.#voices.size
  }

  get isEnough(): boolean {
    return [...this.#sets.values()].every((voters) => hasMajority(voters, this.#voices))
  }

  /** Voters that have not agreed yet. */
  missing(): NodeId[] {
    const all = new Set([...this.#sets.values()].flat())
    return [...all].filter((id) => !this.#voices.has(id))
  }
}
