// This node as a voter. It casts one vote per role and term, persisted before it is sent, and
// grants one lease per role at a time.
import type {
  LeaderLease,
  RenewMessage,
  Verdict,
  VoteRequestMessage,
} from '../protocol/election.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { voteBytes } from '../protocol/mandate.ts'
import {
  LEASE_MS,
  LOSER_BACKOFF_MS,
  MAX_LEASE_SLOWNESS,
  MAX_TERM_LEAP,
  SUCCESSOR_MS,
  TAKE_MS,
  VOTE_AGAIN_MS,
} from './config.ts'
import type { QuorumCertificates } from './mandates.ts'
import type { Runtime } from './runtime.ts'
import type { VoteLog } from './vote-log.ts'
import type { VoterSets } from './voter-set.ts'

export interface Lease extends LeaderLease {
  readonly holder: NodeId
  readonly untilMs: number
}

export interface Answer {
  readonly verdict: Verdict
  readonly highest: number
  /** Present only for a granted vote that is not a pre-vote. */
  readonly signature?: Uint8Array
}

export class Voter {
  readonly #runtime: Runtime
  readonly #voterSets: VoterSets
  readonly #voteLog: VoteLog
  readonly #mandates: QuorumCertificates
  readonly #knownTerm: (role: string) => number | undefined
  readonly #leases = new Map<string, Lease>()
  /** Each role's named successor, and until when the role is reserved for it. */
  readonly #successors = new Map<string, { readonly id: NodeId; readonly untilMs: number }>()
  /** When this process last voted in a new term of the role. */
  readonly #votedMs = new Map<string, number>()
  readonly #startMs: number
  /** By this time, any lease granted before this process started has expired at its holder. */
  readonly #silentUntilMs: number

  constructor(
    runtime: Runtime,
    voterSets: VoterSets,
    voteLog: VoteLog,
    mandates: QuorumCertificates,
    /** The highest term that somebody was elected for; undefined where there is no such role. */
    knownTerm: (role: string) => number | undefined,
  ) {
    this.#runtime = runtime
    this.#voterSets = voterSets
    this.#voteLog = voteLog
    this.#mandates = mandates
    this.#knownTerm = knownTerm
    this.#startMs = runtime.moment.nowMs
    this.#silentUntilMs = voteLog.hasVoted
      ? runtime.moment.nowMs + LEASE_MS
      : Number.NEGATIVE_INFINITY
  }

  /** The unexpired lease that this voter has granted for the role. */
  leaseOf(role: string): Lease | undefined {
    const lease = this.#leases.get(role)
    return lease !== undefined && lease.untilMs > this.#runtime.moment.nowMs ? lease : undefined
  }

  /** The holder of a recently expired lease. It failed to renew, so it should not stand next. */
  expiredHolder(role: string): NodeId | undefined {
    const lease = this.#leases.get(role)
    const sinceMs = this.#runtime.moment.nowMs - (lease?.untilMs ?? Number.NEGATIVE_INFINITY)
    return sinceMs >= 0 && sinceMs < LOSER_BACKOFF_MS ? lease?.holder : undefined
  }

  /** When this voter may vote again after its start. */
  get silentUntilMs(): number {
    return this.#silentUntilMs
  }

  answer(from: NodeId, request: VoteRequestMessage): Answer {
    const { role, term, isTrial } = request
    const verdict = this.#verdict(from, request)
    const highest = this.highest(role, from)
    if (verdict !== 'granted' || isTrial) return { verdict, highest }
    const ballot = this.#voteLog.ballot(role)
    if (ballot?.term !== term) {
      this.#voteLog.vote(role, { term, candidate: from })
      this.#votedMs.set(role, this.#runtime.moment.nowMs)
    }
    const { signer } = this.#runtime
    const genesis = this.#voterSets.current?.history ?? ''
    const vote = voteBytes({ genesis, role, term, coordinator: from }, signer.clusterId)
    return { verdict, highest: term, signature: signer.sign(vote) }
  }

  #verdict(from: NodeId, request: VoteRequestMessage): Verdict {
    const { role, term, isTrial } = request
    const { moment, peers } = this.#runtime
    // The candidate decides whether we are a voter, because it may know a newer set than we do.
    if (this.#voterSets.current === undefined || this.#voterSets.isBehind(request)) return 'set'
    const knownTerm = this.#knownTerm(role)
    if (knownTerm === undefined || !peers.isEligible(from)) return 'candidate'
    const ballot = this.#voteLog.ballot(role)
    const isOwn = ballot?.term === term && ballot.candidate === from
    // Repeating a vote is safe.
    if (isOwn && !isTrial) return 'granted'
    const votedMs = this.#votedMs.get(role)
    const leaps = 2 + (moment.nowMs - (votedMs ?? this.#startMs)) / 1000
    const least = this.highest(role, from)
    const most = Math.max(least, knownTerm) + leaps * MAX_TERM_LEAP
    if (term <= least || term > most) return 'term'
    if (moment.nowMs < this.#silentUntilMs) return 'waiting'
    const lease = this.leaseOf(role)
    if (lease !== undefined && lease.holder !== from) return 'leased'
    // A repeat candidate waits longer, or one that never takes its lease could win every vote.
    const isAgain = lease === undefined && ballot?.candidate === from
    const sinceMs = moment.nowMs - (votedMs ?? Number.NEGATIVE_INFINITY)
    if (sinceMs < (isAgain ? VOTE_AGAIN_MS : TAKE_MS)) return 'leased'
    const successor = this.#successors.get(role)
    const isReserved = successor !== undefined && successor.untilMs > moment.nowMs
    return isReserved && successor.id !== from ? 'leased' : 'granted'
  }

  /** The highest used term. The candidate needs a higher one. */
  highest(role: string, candidate: NodeId): number {
    return Math.max(this.#voteLog.ballot(role)?.term ?? 0, this.#voteLog.usedUp(role, candidate))
  }

  /**
   * Renews each lease whose holder was elected in the term of our last vote, and returns the
   * refused ones. A holder with an outdated voter set may lack the current majority, so all its
   * leases are refused until it catches up.
   */
  renew(from: NodeId, message: Pick<RenewMessage, 'tenures' | 'set' | 'version'>): LeaderLease[] {
    const { nowMs, slowness } = this.#runtime.moment
    const untilMs = nowMs + LEASE_MS * Math.min(slowness, MAX_LEASE_SLOWNESS)
    const isBehind = this.#voterSets.isBehind(message)
    const refused: LeaderLease[] = []
    for (const { role, term } of message.tenures) {
      if (!isBehind && this.#hasElected(from, role, term)) {
        this.#leases.set(role, { role, term, holder: from, untilMs })
      } else refused.push({ role, term: this.highest(role, from) })
    }
    return refused
  }

  /** Whether we voted for the node in that term, or voted for another but the node won. */
  #hasElected(id: NodeId, role: string, term: number): boolean {
    const ballot = this.#voteLog.ballot(role)
    if (ballot?.term !== term) return false
    const elected = this.#mandates.of(role)?.body
    return ballot.candidate === id || (elected?.term === term && elected.coordinator === id)
  }

  /** Releases a lease. Returns false unless `from` holds it in that term. */
  resign(from: NodeId, { role, term }: LeaderLease, successor: NodeId | undefined): boolean {
    const lease = this.#leases.get(role)
    if (lease?.holder !== from || lease.term !== term) return false
    this.#leases.delete(role)
    const { nowMs } = this.#runtime.moment
    if (successor !== undefined) {
      this.#successors.set(role, { id: successor, untilMs: nowMs + SUCCESSOR_MS })
    }
    return true
  }
}
