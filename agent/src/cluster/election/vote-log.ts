// This node's votes and consents. Each is persisted before it is sent, because a forgotten vote
// could be cast twice.
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { ResetStatement, VotersStatement } from '../protocol/statement.ts'
import type { Ballot, Effect, PersistedVotes } from './types.ts'

/** How many earlier sets are stored. A node further behind relies on its last known voters. */
const MAX_LINKS = 32

export class VoteLog {
  #promises: PersistedVotes
  readonly #emit: (effect: Effect) => void

  constructor(promises: PersistedVotes, emit: (effect: Effect) => void) {
    this.#promises = promises
    this.#emit = emit
  }

  get promises(): PersistedVotes {
    return this.#promises
  }

  get voters(): VotersStatement | undefined {
    return this.#promises.voters
  }

  get successor(): VotersStatement | undefined {
    return this.#promises.successor
  }

  get reset(): ResetStatement | undefined {
    return this.#promises.reset
  }

  /** The set before the newest, if this node knew it. */
  get link(): VotersStatement | undefined {
    return this.#promises.links.at(-1)
  }

  /** False if this node has never voted, and so cannot have forgotten a lease. */
  get hasVoted(): boolean {
    return this.#promises.ballots.size > 0 || this.#promises.areLost === true
  }

  ballot(role: string): Ballot | undefined {
    return this.#promises.ballots.get(role)
  }

  /** The highest term that this node has voted in, whatever the role. */
  get highest(): number {
    return Math.max(0, ...[...this.#promises.ballots.values()].map(({ term }) => term))
  }

  /**
   * The highest term of a role that earlier voters may have used without the current ones knowing.
   * It follows from the `voters` term in which the set was proposed, which is at least as high as
   * any term that the consenting voters had voted in. The proposer itself may continue in it.
   */
  usedUp(role: string, candidate: NodeId): number {
    const { term = 0, proposer } = (this.successor ?? this.voters)?.body ?? {}
    if (term === 0) return 0
    if (role !== 'voters') return term + 1
    return candidate === proposer ? term - 1 : term
  }

  vote(role: string, ballot: Ballot): void {
    const ballots = new Map(this.#promises.ballots).set(role, ballot)
    this.#keep({ ...this.#promises, ballots })
  }

  obeyed(role: string): Ballot | undefined {
    return this.#promises.obeyed.get(role)
  }

  acceptTerm(role: string, ballot: Ballot): void {
    const obeyed = new Map(this.#promises.obeyed).set(role, ballot)
    this.#keep({ ...this.#promises, obeyed })
  }

  /** The sets after `version`, oldest first. */
  after(version: number): readonly VotersStatement[] {
    const { links, voters } = this.#promises
    const all = voters === undefined ? [] : [...links, voters]
    return all.filter(({ body }) => body.version > version)
  }

  /** Makes a set current, and discards the pending successor. */
  adopt(voters: VotersStatement, isOtherHistory: boolean): void {
    const { successor: _, voters: before, links, ...rest } = this.#promises
    const kept = isOtherHistory || before === undefined ? [] : [...links, before]
    this.#keep({ ...rest, voters, links: kept.slice(-MAX_LINKS) })
  }

  /** Swaps in another statement of the same set. */
  replace(voters: VotersStatement): void {
    this.#keep({ ...this.#promises, voters })
  }

  agree(successor: VotersStatement): void {
    this.#keep({ ...this.#promises, successor })
  }

  /** Starts a new history from an operator's reset, discarding all earlier voter sets. */
  begin(reset: ResetStatement): void {
    const { ballots, obeyed } = this.#promises
    this.#keep({ ballots, obeyed, reset, links: [] })
  }

  /** Records the reset that started the current history. */
  learn(reset: ResetStatement): void {
    this.#keep({ ...this.#promises, reset })
  }

  #keep(promises: PersistedVotes): void {
    this.#promises = promises
    this.#emit({ kind: 'keep', promises })
  }
}
