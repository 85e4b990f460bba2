// Who may vote, as this node knows it: the newest set that counts, and the one that it has agreed
// to and that is to follow. A set follows another by the majorities of both; between the agreement
// and the end of the old set each lease needs both. Not here: who proposes a set
// (reconfiguration.ts).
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

/**
 * Voters of a set that is gone are waited for so long before another set is believed without them.
 */
const DEFUNCT_AFTER_MS = 60_000
/** Sets given at once to who has missed some. */
const GIVEN_MOST = 8

export interface VoterSetsPort {
  changed(isOtherHistory: boolean): void
  /** Whether a majority has elected that node as coordinator of the voters, in that term. */
  hasElected(id: NodeId, term: number): boolean
}

export class VoterSets {
  readonly #runtime: Runtime
  readonly #ledger: VoteLog
  readonly #port: VoterSetsPort
  #current: KnownSet | undefined
  #successor: KnownSet | undefined
  /** What another has agreed to, of the latest term. */
  #told: VotersStatement | undefined
  /** When we agreed to a first set. */
  #agreedMs = Number.NEGATIVE_INFINITY
  #askedMs = Number.NEGATIVE_INFINITY
  /** Which newer set our own voters hold, as they say themselves. */
  readonly #vouched = new Map<NodeId, string>()
  /** Proposals that a coordinator of the voters has made, by their digests. */
  readonly #proposed = new Set<string>()
  /** When each member was last given what it had missed. */
  readonly #givenMs = new Map<NodeId, number>()

  constructor(runtime: Runtime, ledger: VoteLog, port: VoterSetsPort) {
    this.#runtime = runtime
    this.#ledger = ledger
    this.#port = port
    this.#read()
  }

  get current(): KnownSet | undefined {
    return this.#current
  }

  /** Agreed to by this node or another, of the latest term, and not counting alone yet. */
  get successor(): KnownSet | undefined {
    const told = this.#told === undefined ? undefined : known(this.#told.body, this.#runtime.suite)
    if (told === undefined || this.#successor === undefined) return told ?? this.#successor
    const isLater = (this.#told?.body.term ?? 0) > (this.#ledger.successor?.body.term ?? 0)
    return isLater ? told : this.#successor
  }

  /** A majority of each is needed, and of those that voters tell besides. */
  get counted(): readonly (KnownSet | undefined)[] {
    return [this.#current, this.#successor]
  }

  /**
   * Whoever stands as coordinator of the voters hears from a majority what may count. What the
   * others have agreed to cannot, and its voters may be gone.
   */
  askAgain(): void {
    this.#told = undefined
  }

  /** What this node has agreed to, for whoever asks for its voice. */
  get agreed(): readonly VotersStatement[] {
    return this.#ledger.successor === undefined ? [] : [this.#ledger.successor]
  }

  /**
   * What a voter says that it has agreed to, as far as it may follow our set: a majority of it is
   * needed too, and a coordinator of the voters must bring it about. Undefined when it is not known
   * that such a coordinator has proposed it. Then the voice does not count, or one voter that lies
   * could ask for the agreement of who never answers.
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
    if (this.#proposed.has(digest) || this.#ledger.successor?.digest === digest) return true
    if (!this.#isSigned(proposal) || !this.#port.hasElected(body.proposer, body.term)) return false
    this.#proposed.add(digest)
    return true
  }

  /** What all are to hold of it. */
  get held(): readonly ElectionStatement[] {
    const { voters, reset } = this.#ledger
    return [reset, voters].filter((statement) => statement !== undefined)
  }

  /** What shows it to others. */
  get statement(): VotersStatement | ResetStatement | undefined {
    return this.#ledger.voters ?? this.#ledger.reset
  }

  isVoter(id: NodeId): boolean {
    return [this.#current, this.successor].some((set) => set?.voters.includes(id) === true)
  }

  /** `short`: the first 8 bytes of its digest. */
  get named(): { readonly set: string; readonly version: number } {
    const { digest = '0'.repeat(16), version = 0 } = this.#current ?? {}
    return { set: digest.slice(0, 16), version }
  }

  /** Whether a set that another names is older than ours, or of a history that is over. */
  isBehind({ set, version }: { readonly set: string; readonly version: number }): boolean {
    if (this.#current === undefined || set === this.named.set) return false
    return version <= this.#current.version
  }

  /** A proposal: agreed to if it may follow what we know, and then the answer is to be sent. */
  consider(proposal: VotersStatement): ConsentMessage | undefined {
    const { suite, signer, peers, self } = this.#runtime
    const { body } = proposal
    const set = known(body, suite)
    const isProposed = set.version === 1 ? this.#isSigned(proposal) : this.#isProposed(proposal)
    if (!isProposed || !peers.isFit(body.proposer)) return undefined
    if (!this.#isSound(set)) return undefined
    if (!this.#mayFollow(set, body.term)) return undefined
    if (set.version > 1 && body.term < this.#ledger.highest) {
      // Its voters could use a term again: the proposer is to go above all.
      const message = { type: 'vacant', role: 'voters', term: this.#ledger.highest } as const
      if (body.proposer !== self) this.#runtime.emit({ kind: 'tell', to: body.proposer, message })
      return undefined
    }
    const hasVoice = set.voters.includes(self) || this.#current?.voters.includes(self) === true
    if (!hasVoice) return undefined
    const agreed = this.#ledger.successor
    if (this.#successor?.digest !== set.digest || agreed?.body.term !== body.term) {
      this.#ledger.agree(proposal)
      this.#agreedMs = this.#runtime.moment.nowMs
      this.#read()
    }
    const signature = signer.sign(consentBytes(set.digest, body.term, signer.clusterId))
    return { type: 'consent', set: set.digest, term: body.term, signature }
  }

  /**
   * Most of them may vote. One that was revoked since the set was proposed is as good as gone: what
   * some have agreed to must still come about, and the next set is without it.
   */
  #isSound({ voters }: KnownSet): boolean {
    return hasMajority(voters, new Set(voters.filter((id) => this.#runtime.peers.isEligible(id))))
  }

  /** One successor for each version, or the same again, or that of a later term. */
  #mayFollow(set: KnownSet, term: number): boolean {
    const agreed = this.#ledger.successor
    if (this.#current === undefined) {
      const isFree = this.#runtime.moment.nowMs - this.#agreedMs >= GENESIS_PATIENCE_MS
      return set.version === 1 && (isFree || this.#successor?.digest === set.digest)
    }
    if (set.version !== this.#current.version + 1 || set.previous !== this.#current.digest) {
      return false
    }
    const highest = this.#ledger.ballot('voters')?.term ?? 0
    if (term < highest || term < (agreed?.body.term ?? 0)) return false
    return term > (agreed?.body.term ?? 0) || this.#successor?.digest === set.digest
  }

  /** A set with its consents, told by somebody. Gives true when it is ours from now on. */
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
   * Two coordinators of the voters may have brought about the same set, each with consents of its
   * own. All members are to hold the same statement of it: the one with the lower name.
   */
  #takeTwin(statement: VotersStatement, set: KnownSet): boolean {
    const { suite, signer } = this.#runtime
    const held = this.#ledger.voters
    if (held === undefined || statement.digest >= held.digest) return false
    const before = this.#before()
    const agree = consenting(statement, set, before, { suite, clusterId: signer.clusterId })
    if (!hasMajority(set.voters, agree)) return false
    if (before !== undefined && !hasMajority(before.voters, agree)) return false
    this.#ledger.replace(statement)
    this.#runtime.emit({ kind: 'hold', statement, instead: [held] })
    return true
  }

  /** The set that ours took the place of, where this node knew it. */
  #before(): KnownSet | undefined {
    const { link, reset } = this.#ledger
    const { suite } = this.#runtime
    const candidates = [link && known(link.body, suite), reset && setOfReset(reset, suite)]
    return candidates.find((set) => set !== undefined && set.digest === this.#current?.previous)
  }

  /** For the sets between; once in a while, as each answer may lead here again. */
  #ask(from: NodeId | undefined, version: number): void {
    const { moment } = this.#runtime
    if (from === undefined || moment.nowMs - this.#askedMs < VACANCY_CHECK_MS) return
    this.#askedMs = moment.nowMs
    const message = { type: 'voters-request', version } as const
    this.#runtime.emit({ kind: 'tell', to: from, message })
  }

  /**
   * The sets after a version, the next first. Who asks again sooner than it would of itself gets
   * nothing: the answer is far longer than the question.
   */
  giveMissed(to: NodeId, version: number): void {
    const { moment } = this.#runtime
    const sinceMs = moment.nowMs - (this.#givenMs.get(to) ?? Number.NEGATIVE_INFINITY)
    if (sinceMs < VACANCY_CHECK_MS / 2) return
    this.#givenMs.set(to, moment.nowMs)
    for (const statement of this.#ledger.after(version).slice(0, GIVEN_MOST)) {
      this.#runtime.emit({ kind: 'give', to, statement })
    }
  }

  /** Of a set that does not follow ours: another history, or one that has gone on without us. */
  #isGreater(set: KnownSet, own: KnownSet): boolean {
    if (set.history === own.history) {
      return set.version > own.version && (this.#isVouched(set, own) || this.#isDefunct(own))
    }
    const [date, ownDate] = [set, own].map(({ history }) => this.#resetDate(history))
    if (date !== ownDate) return (date ?? 0) > (ownDate ?? 0)
    if (set.voters.length !== own.voters.length) return set.voters.length > own.voters.length
    // Who has seen members come and go has more to lose than one that has just begun.
    if (set.version !== own.version) return set.version > own.version
    return set.history < own.history
  }

  /** A majority of our own voters hold it, as they have told us themselves. */
  #isVouched(set: KnownSet, own: KnownSet): boolean {
    const ids = own.voters.filter((id) => this.#vouched.get(id) === set.digest)
    return hasMajority(own.voters, new Set(ids))
  }

  /** Who has slept for a week may know none of those that vote now. */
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
    const { reset } = this.#ledger
    if (reset === undefined) return 0
    return setOfReset(reset, this.#runtime.suite).digest === history ? reset.body.date : 0
  }

  /** By an operator, whose signature was looked at. Gives true when it is new. */
  takeReset(reset: ResetStatement): boolean {
    const { voters, reset: own } = this.#ledger
    if (own !== undefined && !isLater(reset, own)) return false
    if (setOfReset(reset, this.#runtime.suite).digest === this.#current?.history) {
      // Later sets of its history came first: what is promised under them stays promised.
      this.#ledger.learn(reset)
      this.#runtime.emit({ kind: 'hold', statement: reset, instead: own ? [own] : [] })
      return true
    }
    const left = this.#ledger.promises
    this.#ledger.begin(reset)
    const instead = [voters, own].filter((old) => old !== undefined)
    this.#settled(reset, instead, left)
    return true
  }

  #adopt(statement: VotersStatement): void {
    const left = this.#ledger.promises
    const { history } = known(statement.body, this.#runtime.suite)
    this.#ledger.adopt(statement, history !== this.#current?.history)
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
    const { voters, reset, successor } = this.#ledger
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

/** Of two resets of one second the one with the lower name counts. */
function isLater(reset: ResetStatement, own: ResetStatement): boolean {
  if (reset.body.date !== own.body.date) return reset.body.date > own.body.date
  return reset.digest < own.digest
}

/** Votes name voters by their short ids. */
export function byShort(voters: readonly NodeId[]): ReadonlyMap<string, NodeId> {
  return new Map(voters.map((id) => [shortOf(id), id]))
}
