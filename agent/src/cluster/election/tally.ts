// Whose voices have come in one round, and whether they are enough: a majority of every set that
// may count. Not here: what the voices say.

import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { VotersStatement } from '../protocol/statement.ts'
import type { KnownSet } from './quorum.ts'
import { hasMajority } from './quorum.ts'

export class Tally {
  readonly #sets = new Map<string, readonly NodeId[]>()
  readonly #voices = new Set<NodeId>()

  /**
   * `sets`: those that count now; again with each question, as they may have changed since the one
   * before: who answers from then on tells of no other set that is needed.
   */
  needAll(sets: readonly (KnownSet | undefined)[]): void {
    for (const set of sets) if (set !== undefined) this.#sets.set(set.digest, set.voters)
  }

  /** A voter has agreed to a set that may count already. */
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
