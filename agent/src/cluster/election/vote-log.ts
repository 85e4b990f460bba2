// What this node has promised as a voter, on disk before anybody hears of it: a vote that is
// forgotten could be given twice. Not here: what is promised to whom (voter.ts, voter-set.ts).
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { ResetStatement, VotersStatement } from '../protocol/statement.ts'
import type { Ballot, Effect, PersistedVotes } from './types.ts'

/** Who has missed more asks its own voters which set counts. */
const LINKS_MOST = 32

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

  /** False on a node that has never had a voice: it can have forgotten nothing. */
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
   * The term of a role that may have been used up by who voted before the voters of today, and that
   * these know nothing of: a set is agreed to in a term of the role `voters` that is as high as all
   * terms that the agreeing have voted in. Its proposer goes on in that term.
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

  obey(role: string, ballot: Ballot): void {
    const obeyed = new Map(this.#promises.obeyed).set(role, ballot)
    this.#keep({ ...this.#promises, obeyed })
  }

  /** Sets that followed a version, the next first. */
  after(version: number): readonly VotersStatement[] {
    const { links, voters } = this.#promises
    const all = voters === undefined ? [] : [...links, voters]
    return all.filter(({ body }) => body.version > version)
  }

  /** The voters from now on; what was to follow the set before is over. */
  adopt(voters: VotersStatement, isOtherHistory: boolean): void {
    const { successor: _, voters: before, links, ...rest } = this.#promises
    const kept = isOtherHistory || before === undefined ? [] : [...links, before]
    this.#keep({ ...rest, voters, links: kept.slice(-LINKS_MOST) })
  }

  /** The same set, as another statement tells it. */
  replace(voters: VotersStatement): void {
    this.#keep({ ...this.#promises, voters })
  }

  agree(successor: VotersStatement): void {
    this.#keep({ ...this.#promises, successor })
  }

  /** A history that an operator has begun: nothing of the one before counts. */
  begin(reset: ResetStatement): void {
    const { ballots, obeyed } = this.#promises
    this.#keep({ ballots, obeyed, reset, links: [] })
  }

  /** The reset that our history began with. */
  learn(reset: ResetStatement): void {
    this.#keep({ ...this.#promises, reset })
  }

  #keep(promises: PersistedVotes): void {
    this.#promises = promises
    this.#emit({ kind: 'keep', promises })
  }
}
