// This node's view of the current voter set and of the successor that it has consented to. A change
// needs majorities of both sets, and so does every lease between the consent and the commit.
import type { ConsentMessage } from '../protocol/election.ts'
import { keyOf, type NodeId, shortOf } from '../protocol/encoding/node-id.ts'
import { consentBytes } from '../protocol/mandate.ts'
import {
  type ElectionStatement,
  isSignedBy,
  type ResetStatement,
  type VotersStatement,
} from '../protocol/statement.ts'
import { GENESIS_PATIENCE_MS, VACANCY_CHECK_MS } from './config.ts'
import { consenting, hasMajority, type KnownSet, known, setOfReset } from './quorum.ts'
import type { Runtime } from './runtime.ts'
import type { PersistedVotes } from './types.ts'
import type { VoteLog } from './vote-log.ts'

/** Once most of our voters have been absent this long, a newer set is accepted without them. */
const DEFUNCT_AFTER_MS = 60_000
/** The limit on sets per reply to a peer that is catching up. */
const MAX_GIVEN = 8

export interface VoterSetsPort {
  changed(isOtherHistory: boolean): void
  /** Whether a majority has elected that node as coordinator of the voters, in that term. */
  hasElected(id: NodeId, term: number): boolean
}

export class VoterSets {
  readonly #runtime: Runtime
  readonly #voteLog: VoteLog
  readonly #port: VoterSetsPort
  #current: KnownSet | undefined
  #successor: KnownSet | undefined
  /** The proposal with the highest term that another voter reports having consented to. */
  #told: VotersStatement | undefined
  /** When we agreed to a first set. */
  #agreedMs = Number.NEGATIVE_INFINITY
  #askedMs = Number.NEGATIVE_INFINITY
  /** The digest of the differing set that each of our voters has sent us. */
  readonly #vouched = new Map<NodeId, string>()
  /** Digests of the proposals verified to come from a coordinator of the voters. */
  readonly #proposed = new Set<string>()
  /** When each member was last sent the sets that it had missed. */
  readonly #givenMs = new Map<NodeId, number>()

  constructor(runtime: Runtime, voteLog: VoteLog, port: VoterSetsPort) {
    this.#runtime = runtime
    this.#voteLog = voteLog
    this.#port = port
    this.#read()
  }

  get current(): KnownSet | undefined {
    return this.#current
  }

  /** The uncommitted next set with the highest term that this node or another has consented to. */
  get successor(): KnownSet | undefined {
    const told = this.#told === undefined ? undefined : known(this.#told.body, this.#runtime.suite)
    if (told === undefined || this.#successor === undefined) return told ?? this.#successor
    const isLater = (this.#told?.body.term ?? 0) > (this.#voteLog.successor?.body.term ?? 0)
    return isLater ? told : this.#successor
  }

  /** The sets whose majorities a quorum needs, in addition to those that voters report. */
  get counted(): readonly (KnownSet | undefined)[] {
    return [this.#current, this.#successor]
  }

  /**
   * Forgets the reported proposal when standing for the `voters` role. The electing majority
   * reports any proposal that may be in effect. No other can be, and its voters may be gone.
   */
  forgetReported(): void {
    this.#told = undefined
  }

  /** The proposal that this node has consented to, to include in vote and renewal replies. */
  get agreed(): readonly VotersStatement[] {
    return this.#voteLog.successor === undefined ? [] : [this.#voteLog.successor]
  }

  /**
   * Filters a voter's reported proposals to those that directly follow our set. A quorum needs
   * their majority too, and the voters' coordinator must complete them. Returns undefined if one is
   * not known to come from such a coordinator. The vote must then be ignored, or one lying voter
   * could make the quorum depend on nodes that never answer.
   */
  counting(successors: readonly VotersStatement[]): readonly VotersStatement[] | undefined {
    const { digest, version = 0 } = this.#current ?? {}
    const following = successors.filter(
      ({ body }) => body.previous === digest && body.version === version + 1,
    )
    if (!following.every((successor) => this.#isProposed(successor))) return undefined
    for (const successor of following) {
      if (successor.body.term > (this.#told?.body.term ?? 0)) this.#told = successor
    }
    return following
  }

  #isProposed(proposal: VotersStatement): boolean {
    const { digest, body } = proposal
    if (this.#proposed.has(digest) || this.#voteLog.successor?.digest === digest) return true
    if (!this.#isSigned(proposal) || !this.#port.hasElected(body.proposer, body.term)) return false
    this.#proposed.add(digest)
    return true
  }

  /** The statements to replicate to all members. */
  get held(): readonly ElectionStatement[] {
    const { voters, reset } = this.#voteLog
    return [reset, voters].filter((statement) => statement !== undefined)
  }

  /** The statement that proves the current set. */
  get statement(): VotersStatement | ResetStatement | undefined {
    return this.#voteLog.voters ?? this.#voteLog.reset
  }

  isVoter(id: NodeId): boolean {
    return [this.#current, this.successor].some((set) => set?.voters.includes(id) === true)
  }

  /** The current set as messages identify it: the first 8 bytes of its digest, and its version. */
  get named(): { readonly set: string; readonly version: number } {
    const { digest = '0'.repeat(16), version = 0 } = this.#current ?? {}
    return { set: digest.slice(0, 16), version }
  }

  /** Whether a peer's set differs from ours without having a higher version. */
  isBehind({ set, version }: { readonly set: string; readonly version: number }): boolean {
    if (this.#current === undefined || set === this.named.set) return false
    return version <= this.#current.version
  }

  /** Consents to a proposal if it is a valid successor, and returns the message to send. */
  consider(proposal: VotersStatement): ConsentMessage | undefined {
    const { suite, signer, peers, self } = this.#runtime
    const { body } = proposal
    const set = known(body, suite)
    const isProposed = set.version === 1 ? this.#isSigned(proposal) : this.#isProposed(proposal)
    if (!isProposed || !peers.isFit(body.proposer)) return undefined
    if (!this.#isSound(set)) return undefined
    if (!this.#mayFollow(set, body.term)) return undefined
    if (set.version > 1 && body.term < this.#voteLog.highest) {
      // The new voters could reuse a term, so make the proposer move above all that we voted in.
      const message = { type: 'vacant', role: 'voters', term: this.#voteLog.highest } as const
      if (body.proposer !== self) this.#runtime.emit({ kind: 'tell', to: body.proposer, message })
      return undefined
    }
    const isVoter = set.voters.includes(self) || this.#current?.voters.includes(self) === true
    if (!isVoter) return undefined
    const agreed = this.#voteLog.successor
    if (this.#successor?.digest !== set.digest || agreed?.body.term !== body.term) {
      this.#voteLog.agree(proposal)
      this.#agreedMs = this.#runtime.moment.nowMs
      this.#read()
    }
    const signature = signer.sign(consentBytes(set.digest, body.term, signer.clusterId))
    return { type: 'consent', set: set.digest, term: body.term, signature }
  }

  /**
   * Whether a majority of the set is eligible. A voter revoked since the proposal is treated as
   * absent: a proposal with consents must still complete, and the next set will omit that voter.
   */
  #isSound({ voters }: KnownSet): boolean {
    return hasMajority(voters, new Set(voters.filter((id) => this.#runtime.peers.isEligible(id))))
  }

  /**
   * Allows one successor per version, unless a later term proposes another. Repeats are allowed.
   */
  #mayFollow(set: KnownSet, term: number): boolean {
    const agreed = this.#voteLog.successor
    if (this.#current === undefined) {
      const isFree = this.#runtime.moment.nowMs - this.#agreedMs >= GENESIS_PATIENCE_MS
      return set.version === 1 && (isFree || this.#successor?.digest === set.digest)
    }
    if (set.version !== this.#current.version + 1 || set.previous !== this.#current.digest) {
      return false
    }
    const highest = this.#voteLog.ballot('voters')?.term ?? 0
    if (term < highest || term < (agreed?.body.term ?? 0)) return false
    return term > (agreed?.body.term ?? 0) || this.#successor?.digest === set.digest
  }

  /** Handles a committed set with its consents. Returns true if it is adopted. */
  take(statement: VotersStatement, from: NodeId | undefined): boolean {
    const set = known(statement.body, this.#runtime.suite)
    const own = this.#current
    if (!this.#isSigned(statement)) return false
    if (own?.digest === set.digest) return this.#takeTwin(statement, set)
    if (own !== undefined && from !== undefined && own.voters.includes(from)) {
      this.#vouched.set(from, set.digest)
    }
    const { suite, signer } = this.#runtime
    const before = own?.digest === set.previous ? own : undefined
    const agree = consenting(statement, set, before, { suite, clusterId: signer.clusterId })
    if (!hasMajority(set.voters, agree)) return false
    if (!this.#isSound(set)) return false
    const isNext = before !== undefined && hasMajority(before.voters, agree)
    if (own !== undefined && !isNext && !this.#isGreater(set, own)) {
      if (set.history === own.history && set.version > own.version + 1) this.#ask(from, own.version)
      return false
    }
    this.#adopt(statement)
    return true
  }

  /**
   * Two coordinators may have committed the same set with different consents. The statement with
   * the lower digest wins, so that all members store the same one.
   */
  #takeTwin(statement: VotersStatement, set: KnownSet): boolean {
    const { suite, signer } = this.#runtime
    const held = this.#voteLog.voters
    if (held === undefined || statement.digest >= held.digest) return false
    const before = this.#before()
    const agree = consenting(statement, set, before, { suite, clusterId: signer.clusterId })
    if (!hasMajority(set.voters, agree)) return false
    if (before !== undefined && !hasMajority(before.voters, agree)) return false
    this.#voteLog.replace(statement)
    this.#runtime.emit({ kind: 'hold', statement, instead: [held] })
    return true
  }

  /** The predecessor of the current set, if this node has it. */
  #before(): KnownSet | undefined {
    const { link, reset } = this.#voteLog
    const { suite } = this.#runtime
    const candidates = [link && known(link.body, suite), reset && setOfReset(reset, suite)]
    return candidates.find((set) => set !== undefined && set.digest === this.#current?.previous)
  }

  /** Requests the sets that we missed. Rate-limited, because each reply may trigger it again. */
  #ask(from: NodeId | undefined, version: number): void {
    const { moment } = this.#runtime
    if (from === undefined || moment.nowMs - this.#askedMs < VACANCY_CHECK_MS) return
    this.#askedMs = moment.nowMs
    const message = { type: 'voters-request', version } as const
    this.#runtime.emit({ kind: 'tell', to: from, message })
  }

  /**
   * Sends the sets after `version`, oldest first. Ignores a peer that asks faster than #ask would,
   * because the reply is far larger than the request.
   */
  giveMissed(to: NodeId, version: number): void {
    const { moment } = this.#runtime
    const sinceMs = moment.nowMs - (this.#givenMs.get(to) ?? Number.NEGATIVE_INFINITY)
    if (sinceMs < VACANCY_CHECK_MS / 2) return
    this.#givenMs.set(to, moment.nowMs)
    for (const statement of this.#voteLog.after(version).slice(0, MAX_GIVEN)) {
      this.#runtime.emit({ kind: 'give', to, statement })
    }
  }

  /**
   * Whether to adopt a set that is not our successor: of another history, or further on in ours.
   */
  #isGreater(set: KnownSet, own: KnownSet): boolean {
    if (set.history === own.history) {
      return set.version > own.version && (this.#isVouched(set, own) || this.#isDefunct(own))
    }
    const [date, ownDate] = [set, own].map(({ history }) => this.#resetDate(history))
    if (date !== ownDate) return (date ?? 0) > (ownDate ?? 0)
    if (set.voters.length !== own.voters.length) return set.voters.length > own.voters.length
    // A history with more changes has more to lose than one that has just begun.
    if (set.version !== own.version) return set.version > own.version
    return set.history < own.history
  }

  /** Whether a majority of our own voters have sent us this set. */
  #isVouched(set: KnownSet, own: KnownSet): boolean {
    const ids = own.voters.filter((id) => this.#vouched.get(id) === set.digest)
    return hasMajority(own.voters, new Set(ids))
  }

  /** Whether our set has long lacked a live majority, as after this node was off for a week. */
  #isDefunct(own: KnownSet): boolean {
    const { peers, moment, self } = this.#runtime
    const isThere = (id: NodeId): boolean => {
      const peer = peers.get(id)
      if (id === self || peer === undefined) return id === self
      return peer.isHere || moment.nowMs - peer.sinceMs < DEFUNCT_AFTER_MS
    }
    return !hasMajority(own.voters, new Set(own.voters.filter(isThere)))
  }

  #resetDate(history: string): number {
    const { reset } = this.#voteLog
    if (reset === undefined) return 0
    return setOfReset(reset, this.#runtime.suite).digest === history ? reset.body.date : 0
  }

  /**
   * Applies an operator's reset, whose signature is already verified. Returns true if it is new.
   */
  takeReset(reset: ResetStatement): boolean {
    const { voters, reset: own } = this.#voteLog
    if (own !== undefined && !isLater(reset, own)) return false
    if (setOfReset(reset, this.#runtime.suite).digest === this.#current?.history) {
      // Later sets of this history arrived first. Preserve them and the consents given under them.
      this.#voteLog.learn(reset)
      this.#runtime.emit({ kind: 'hold', statement: reset, instead: own ? [own] : [] })
      return true
    }
    const left = this.#voteLog.promises
    this.#voteLog.begin(reset)
    const instead = [voters, own].filter((old) => old !== undefined)
    this.#settled(reset, instead, left)
    return true
  }

  #adopt(statement: VotersStatement): void {
    const left = this.#voteLog.promises
    const { history } = known(statement.body, this.#runtime.suite)
    this.#voteLog.adopt(statement, history !== this.#current?.history)
    this.#settled(statement, left.voters === undefined ? [] : [left.voters], left)
  }

  #settled(
    statement: VotersStatement | ResetStatement,
    instead: readonly ElectionStatement[],
    left: PersistedVotes,
  ): void {
    const before = this.#current?.history
    this.#vouched.clear()
    this.#proposed.clear()
    this.#told = undefined
    this.#read()
    const now = this.#current?.history ?? ''
    this.#runtime.emit({ kind: 'hold', statement, instead })
    const isOtherHistory = before !== undefined && before !== now
    if (isOtherHistory) {
      this.#runtime.emit({ kind: 'event', event: { kind: 'history', now, left } })
    }
    this.#runtime.emit({ kind: 'event', event: { kind: 'voters', voters: statement } })
    this.#port.changed(isOtherHistory)
  }

  #read(): void {
    const { voters, reset, successor } = this.#voteLog
    const { suite } = this.#runtime
    if (voters !== undefined) this.#current = known(voters.body, suite)
    else this.#current = reset === undefined ? undefined : setOfReset(reset, suite)
    this.#successor = successor === undefined ? undefined : known(successor.body, suite)
  }

  #isSigned(statement: VotersStatement): boolean {
    const { signer, suite } = this.#runtime
    const { proposer } = statement.body
    return isSignedBy(statement, keyOf(proposer), signer.clusterId, suite)
  }
}

/** The lower digest breaks a tie between resets with the same date. */
function isLater(reset: ResetStatement, own: ResetStatement): boolean {
  if (reset.body.date !== own.body.date) return reset.body.date > own.body.date
  return reset.digest < own.digest
}

/** Votes name voters by their short ids. */
export function byShort(voters: readonly NodeId[]): ReadonlyMap<string, NodeId> {
  return new Map(voters.map((id) => [shortOf(id), id]))
}
