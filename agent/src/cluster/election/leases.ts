// The leases on the roles that this node coordinates. A majority of the voters renews them
// together, and each expires here before any voter may vote for another node.
import {
  MAX_RENEWED_LEASES,
  type RenewedMessage,
  type RenewMessage,
  type VoteRequestMessage,
} from '../protocol/election.ts'
import { type NodeId, shortOf } from '../protocol/encoding/node-id.ts'
import type { ElectionReason } from '../protocol/mandate.ts'
import { makeStatement, type QuorumCertificateStatement } from '../protocol/statement.ts'
import type { Won } from './candidate.ts'
import { AGAIN_AFTER_MS, HOLD_MS, RENEW_MS } from './config.ts'
import { hasMajority } from './quorum.ts'
import type { Runtime } from './runtime.ts'
import { Tally } from './tally.ts'
import type { Voter } from './voter.ts'
import type { VoterSets } from './voter-set.ts'

export interface LeaderLeasesPort {
  readonly voterSets: VoterSets
  readonly voter: Voter
  /** Sends the messages in one datagram. */
  renew(to: NodeId, message: RenewMessage, more: readonly RenewMessage[]): void
  /** Requests a vote from a voter that took no part in the election. */
  ask(to: NodeId, request: VoteRequestMessage): void
  publish(mandate: QuorumCertificateStatement): void
  /** `wasActing`: the lease was granted at least once. */
  ended(role: string, reason: ElectionReason, wasActing: boolean): void
}

interface HeldLease extends Won {
  readonly since: number
  readonly votes: Map<NodeId, Uint8Array>
  /** When the lease ends. Undefined until the first renewal. */
  untilMs: number | undefined
  readonly latestMs: number
  mandate: QuorumCertificateStatement | undefined
}

/** A renewal request for up to MAX_RENEWED_LEASES roles, and its replies. */
interface Round {
  readonly sequence: number
  readonly sentMs: number
  readonly tallies: Map<string, Tally>
  readonly answered: Set<NodeId>
}

export class LeaderLeases {
  readonly #runtime: Runtime
  readonly #port: LeaderLeasesPort
  readonly #tenures = new Map<string, HeldLease>()
  /** The requests whose replies can still extend a lease, oldest first. */
  #rounds: readonly Round[] = []
  /** The newest requests. They were sent together, and cover all roles. */
  #latest: readonly Round[] = []
  #sequence = 0

  constructor(runtime: Runtime, port: LeaderLeasesPort) {
    this.#runtime = runtime
    this.#port = port
  }

  get #latestTallies(): Tally[] {
    return this.#latest.flatMap(({ tallies }) => [...tallies.values()])
  }

  has(role: string): boolean {
    return this.#tenures.has(role)
  }

  roles(): string[] {
    return [...this.#tenures.keys()]
  }

  /** Until when this node may act as coordinator; undefined when it may not. */
  leaseUntilMs(role: string): number | undefined {
    const untilMs = this.#tenures.get(role)?.untilMs
    return untilMs !== undefined && untilMs > this.#runtime.moment.nowMs ? untilMs : undefined
  }

  term(role: string): number | undefined {
    return this.#tenures.get(role)?.term
  }

  begin(won: Won): void {
    const { nowMs, dateS } = this.#runtime.moment
    const before = this.#tenures.get(won.role)
    // If this node only raised its term, its start date, reason and lease carry over.
    const since = before?.since ?? dateS
    const reason = before?.reason ?? won.reason
    const votes = new Map(won.votes)
    const latestMs = nowMs + HOLD_MS
    const untilMs = before?.untilMs
    const tenure = { ...won, reason, since, votes, untilMs, latestMs, mandate: undefined }
    this.#tenures.set(won.role, tenure)
    this.#renew()
  }

  /** Ends expired leases. Runs before every input, because the machine may have been suspended. */
  expire(): void {
    // No other node can be elected without the only voter, so a stall need not abort its work.
    if (this.#expired().length > 0 && this.#isOnlyVoter) this.#renew()
    for (const role of this.#expired()) this.end(role, 'lost')
  }

  #expired(): string[] {
    const { nowMs } = this.#runtime.moment
    return [...this.#tenures.values()]
      .filter(({ untilMs, latestMs }) => (untilMs ?? latestMs) <= nowMs)
      .map(({ role }) => role)
  }

  get #isOnlyVoter(): boolean {
    const voters = this.#port.voterSets.counted.flatMap((set) => set?.voters ?? [])
    return voters.every((id) => id === this.#runtime.self)
  }

  end(role: string, reason: ElectionReason): void {
    const tenure = this.#tenures.get(role)
    if (tenure === undefined) return
    this.#tenures.delete(role)
    // The voters may release the role now, so their earlier replies must not renew a later tenure.
    for (const { tallies } of this.#rounds) tallies.delete(role)
    this.#port.ended(role, reason, tenure.mandate !== undefined)
  }

  /**
   * Renews early when another coordinator renews. Coordinators thus synchronise like pulse-coupled
   * oscillators (Mirollo and Strogatz, 1990), and a voter wakes once for all roles.
   */
  heardRenewal(from: NodeId): void {
    const [round] = this.#latest
    if (round === undefined || this.#runtime.moment.nowMs - round.sentMs < RENEW_MS / 2) return
    // While replies are late, more requests would only add to the load.
    const isThrough = this.#latestTallies.every((tally) => tally.isEnough)
    if (isThrough && this.#port.voterSets.isVoter(from)) this.#renew()
  }

  #renew(): void {
    const { timers, moment } = this.#runtime
    if (this.#tenures.size === 0) return timers.cancel('renew')
    timers.set('renew', moment.nowMs + RENEW_MS, () => this.#renew())
    const [roles, sentMs] = [this.roles(), moment.nowMs]
    const latest: Round[] = []
    while (roles.length > 0) {
      this.#sequence = (this.#sequence + 1) % 2 ** 16
      const tallies = new Map(
        roles.splice(0, MAX_RENEWED_LEASES).map((role) => [role, new Tally()]),
      )
      latest.push({ sequence: this.#sequence, sentMs, tallies, answered: new Set() })
    }
    this.#rounds = [...this.#rounds.filter((each) => sentMs - each.sentMs < HOLD_MS), ...latest]
    this.#latest = latest
    this.#ask(latest, 0)
  }

  #ask(rounds: readonly Round[], tries: number): void {
    if (this.#latest !== rounds) return
    const { timers, moment, self } = this.#runtime
    const { voterSets, voter } = this.#port
    const tallies = this.#latestTallies
    for (const tally of tallies) tally.needAll(voterSets.counted)
    const retryMs = AGAIN_AFTER_MS[tries]
    if (retryMs !== undefined) {
      timers.set('renew again', moment.nowMs + retryMs, () => this.#ask(rounds, tries + 1))
    }
    const openFor = (id: NodeId): Round[] => rounds.filter(({ answered }) => !answered.has(id))
    for (const id of new Set(tallies.flatMap((tally) => tally.missing()))) {
      const [message, ...more] = openFor(id).map((round) => this.#requestOf(round))
      if (id !== self && message !== undefined) this.#port.renew(id, message, more)
    }
    for (const round of voterSets.isVoter(self) ? openFor(self) : []) {
      this.#count(round, self, voter.renew(self, this.#requestOf(round)))
    }
  }

  #requestOf({ sequence, tallies }: Round): RenewMessage {
    const tenures = [...tallies.keys()].flatMap((role) => {
      const term = this.term(role)
      return term === undefined ? [] : [{ role, term }]
    })
    return { type: 'renew', sequence, tenures, ...this.#port.voterSets.named }
  }

  /**
   * Counts a reply for the request that it answers, even if later ones have been sent. Returns true
   * if it is a voter's valid reply.
   */
  renewed(from: NodeId, message: RenewedMessage): boolean {
    const { voterSets } = this.#port
    const round = this.#rounds.find(({ sequence }) => sequence === message.sequence)
    if (round === undefined || !voterSets.isVoter(from)) return false
    const successor = voterSets.counting(message.successor)
    if (successor === undefined) return false
    for (const tally of round.tallies.values()) {
      // The successor that this reply reports may have become the current set since the request.
      tally.needAll(voterSets.counted)
      tally.need(successor)
    }
    this.#count(round, from, message.refused)
    return true
  }

  #count(round: Round, from: NodeId, refused: RenewedMessage['refused']): void {
    round.answered.add(from)
    const isRefused = new Map(refused.map(({ role, term }) => [role, term]))
    for (const [role, tally] of round.tallies) {
      const tenure = this.#tenures.get(role)
      if (tenure === undefined) continue
      const highest = isRefused.get(role)
      if (highest === undefined) {
        tally.add(from)
        if (tally.isEnough) this.#renewed(tenure, round.sentMs)
      }
      // The voter was added after the election, or missed it.
      const lacksVote = highest !== undefined && highest < tenure.term
      if (lacksVote || !tenure.votes.has(from)) this.#askForVote(tenure, from)
    }
    const haveAll = this.#latestTallies.every((tally) => tally.missing().length === 0)
    if (haveAll) this.#runtime.timers.cancel('renew again')
  }

  #askForVote({ role, term, votes }: HeldLease, from: NodeId): void {
    const { self } = this.#runtime
    const { voterSets, voter } = this.#port
    if (!voterSets.isVoter(from)) return
    const request = {
      type: 'vote-request',
      isTrial: false,
      role,
      term,
      ...voterSets.named,
    } as const
    if (from !== self) return this.#port.ask(from, request)
    const { signature } = voter.answer(self, request)
    if (signature !== undefined) votes.set(self, signature)
  }

  /** A vote that came late. */
  heardVote(from: NodeId, role: string, term: number, signature: Uint8Array): void {
    const tenure = this.#tenures.get(role)
    if (tenure?.term !== term || tenure.votes.has(from)) return
    tenure.votes.set(from, signature)
    if (tenure.untilMs !== undefined) this.#publish(tenure)
  }

  #renewed(tenure: HeldLease, sentMs: number): void {
    const { timers } = this.#runtime
    tenure.untilMs = Math.max(tenure.untilMs ?? 0, sentMs + HOLD_MS)
    timers.set(`lease ${tenure.role}`, tenure.untilMs, () => this.expire())
    this.#publish(tenure)
  }

  /** Publishes a quorum certificate, once per voter set, when a majority of that set has voted. */
  #publish(tenure: HeldLease): void {
    const { current } = this.#port.voterSets
    if (current === undefined || tenure.mandate?.body.version === current.version) return
    const voters = current.voters.filter((id) => tenure.votes.has(id))
    if (!hasMajority(current.voters, new Set(voters))) return
    const { self, signer, suite } = this.#runtime
    const { role, term, since, reason } = tenure
    const votes = voters.slice(0, Math.ceil(current.voters.length / 2)).map((id) => ({
      voter: shortOf(id),
      signature: tenure.votes.get(id) ?? new Uint8Array(64),
    }))
    const { history: genesis, version } = current
    const body = { genesis, role, term, coordinator: self, version, since, reason, votes }
    tenure.mandate = makeStatement('mandate', body, signer, suite)
    this.#port.publish(tenure.mandate)
  }
}
