// This node's candidacy for one role. When the role is vacant, the best candidate holds a pre-vote
// (trial), which binds no voter and disturbs no coordinator, and then requests real votes.
import type { VoteMessage, VoteRequestMessage } from '../protocol/election.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { ElectionReason } from '../protocol/mandate.ts'
import {
  AGAIN_AFTER_MS,
  HOPELESS_CHECKS,
  hopelessAfterChecks,
  MAX_BACKOFF_MS,
  MAX_TERM_LEAP,
  ROUND_MS,
  STAND_STEP_MS,
  VACANCY_CHECK_MS,
} from './config.ts'
import { VOTERS } from './reconfiguration.ts'
import type { Runtime } from './runtime.ts'
import { Tally } from './tally.ts'
import type { Answer, Voter } from './voter.ts'
import type { VoterSets } from './voter-set.ts'

export interface Won {
  readonly role: string
  readonly term: number
  readonly reason: ElectionReason
  readonly votes: ReadonlyMap<NodeId, Uint8Array>
}

export interface CampaignPort {
  readonly voterSets: VoterSets
  readonly voter: Voter
  ask(to: NodeId, request: VoteRequestMessage): void
  /** Notifies a candidate that is not a voter that the role is vacant. */
  prompt(candidate: NodeId, role: string, term: number): void
  isHeldHere(role: string): boolean
  /** Whether the role has had a coordinator before. */
  wasHeld(role: string): boolean
  /** Whether this node is able to coordinate the role. */
  isReady(role: string): boolean
  won(won: Won): void
}

interface Round {
  readonly isTrial: boolean
  readonly term: number
  readonly reason: ElectionReason
  readonly tally: Tally
  readonly votes: Map<NodeId, Uint8Array>
}

export class Campaign {
  readonly #role: string
  readonly #runtime: Runtime
  readonly #port: CampaignPort
  #round: Round | undefined
  /** The highest term that somebody was elected for, or that this node has voted in. */
  #known = 0
  /** The highest term that each voter reports having voted in. */
  readonly #told = new Map<NodeId, number>()
  #failures = 0
  /** Since when this voter has seen the role vacant. */
  #vacantMs: number | undefined
  /** Since when this node has been unable to coordinate the role. Undefined while it is able. */
  #unableMs: number | undefined

  constructor(role: string, runtime: Runtime, port: CampaignPort) {
    this.#role = role
    this.#runtime = runtime
    this.#port = port
  }

  get known(): number {
    return this.#known
  }

  /** Records a term in which a majority, or this node, has voted. */
  know(term: number): void {
    this.#known = Math.max(this.#known, term)
  }

  /** Records a voter's unverified report of its highest term. */
  heard(from: NodeId, term: number): void {
    if (!this.#port.voterSets.isVoter(from)) return
    this.#told.set(from, Math.max(this.#told.get(from) ?? 0, term))
  }

  /** The highest credible term. A report far above the voters' median is treated as a lie. */
  get highest(): number {
    const voters = this.#port.voterSets.current?.voters ?? []
    const told = voters.map((id) => this.#told.get(id) ?? 0).toSorted((a, b) => a - b)
    const most = Math.max(this.#known, told[Math.floor(told.length / 2)] ?? 0)
    return Math.max(most, ...told.filter((term) => term <= most + MAX_TERM_LEAP))
  }

  /** Called whenever roles, members or voters have changed. */
  look(): void {
    const { nowMs } = this.#runtime.moment
    const unableMs = this.#unableMs
    this.#unableMs = this.#port.isReady(this.#role) ? undefined : (unableMs ?? nowMs)
    if (unableMs !== undefined && this.#unableMs === undefined) this.#becameAble(nowMs - unableMs)
    this.#lookAsVoter()
  }

  /**
   * This node holds the role no more. If it was only late with a renewal, the voters still reserve
   * the role for it, so it stands again at once and the role stays where it is.
   */
  ended(wasLate: boolean): void {
    const { timers, moment } = this.#runtime
    if (wasLate) timers.set(this.#standing, moment.nowMs, () => this.standVacant())
    this.look()
  }

  /** If the role is vacant, prompts other candidates and schedules our own candidacy by rank. */
  #lookAsVoter(): void {
    const { timers, moment, self, prng } = this.#runtime
    const { voterSets, voter } = this.#port
    const name = `look ${this.#role}`
    const sinceMs = this.#vacantMs ?? moment.nowMs
    this.#vacantMs = undefined
    if (!voterSets.isVoter(self) || this.#port.isHeldHere(this.#role)) return timers.cancel(name)
    const lease = voter.leaseOf(this.#role)
    // Add 1 ms, so that the lease has expired when the timer fires.
    const untilMs = Math.max(lease?.untilMs ?? 0, voter.silentUntilMs) + 1
    if (untilMs > moment.nowMs) return timers.set(name, untilMs, () => this.look())
    timers.set(name, moment.nowMs + VACANCY_CHECK_MS, () => this.look())
    this.#vacantMs = sinceMs
    const candidates = this.#candidates()
    this.#prompt(candidates, moment.nowMs - sinceMs)
    const place = candidates.indexOf(self)
    if (place < 0 || this.#round !== undefined || timers.has(this.#standing)) return
    const backOffMs = Math.min(MAX_BACKOFF_MS, STAND_STEP_MS * (2 ** this.#failures - 1))
    const delayMs = (STAND_STEP_MS * place + prng.below(1 + backOffMs)) * moment.slowness
    timers.set(this.#standing, moment.nowMs + delayMs, () => this.standVacant())
  }

  /**
   * Prompts the best candidate on each check. If this voter cannot coordinate the role, the other
   * voters and the best candidate may be unable too, so it also prompts the rest in rotation. Once
   * all have been tried without success, it prompts only rarely.
   */
  #prompt(candidates: readonly NodeId[], vacantMs: number): void {
    const looks = Math.floor(vacantMs / VACANCY_CHECK_MS)
    const isReady = this.#port.isReady(this.#role)
    const isHopeless = !isReady && looks > hopelessAfterChecks(candidates.length)
    if (isHopeless && looks % HOPELESS_CHECKS !== 0) return
    const turn = isReady ? 0 : isHopeless ? looks / HOPELESS_CHECKS : looks
    for (const id of new Set([candidates[0], candidates[turn % candidates.length]])) {
      // Check the current set only: an incoming voter may not know yet that it is one.
      const isVoter = id === undefined || this.#port.voterSets.current?.voters.includes(id)
      if (isVoter !== true) this.#port.prompt(id, this.#role, this.highest)
    }
  }

  get #standing(): string {
    return `stand ${this.#role}`
  }

  #candidates(): NodeId[] {
    const loser = this.#port.voter.expiredHolder(this.#role)
    const { peers, moment } = this.#runtime
    const all = peers.candidates(this.#role, moment.nowMs)
    const others = all.filter((id) => id !== loser)
    return others.length > 0 ? others : all
  }

  /** A non-voter that becomes ready late stands unprompted, because prompts are rare by then. */
  #becameAble(afterMs: number): void {
    const { timers, prng, moment, self } = this.#runtime
    const isEarly = afterMs < VACANCY_CHECK_MS * hopelessAfterChecks(this.#candidates().length)
    if (isEarly || this.#port.voterSets.isVoter(self)) return
    const atMs = moment.nowMs + prng.below(MAX_BACKOFF_MS)
    timers.set(this.#standing, atMs, () => this.standVacant())
  }

  /** Stands for a role that the voters consider vacant. */
  standVacant(): void {
    this.stand(this.#port.wasHeld(this.#role) ? 'lost' : 'vacant')
  }

  /** Stands for the role unless somebody holds it. */
  stand(reason: ElectionReason): void {
    const { peers, self } = this.#runtime
    const { voter, voterSets } = this.#port
    // A former voter's lease records are stale. It relies on the voters to report a vacancy.
    const lease = voterSets.isVoter(self) ? voter.leaseOf(this.#role) : undefined
    const holder = lease?.holder ?? self
    if (!this.#port.isReady(this.#role) || this.#port.isHeldHere(this.#role)) return
    if (holder !== self || this.#round !== undefined) return
    if (voterSets.current !== undefined && peers.isFit(self)) this.#begin(true, reason)
  }

  /** Re-elects the coordinator above a term that others know, without interrupting its lease. */
  raise(above: number): void {
    if (this.#round !== undefined || above > this.highest + MAX_TERM_LEAP) return
    this.#begin(false, 'raised', above)
  }

  #begin(isTrial: boolean, reason: ElectionReason, above = 0): void {
    const { timers, moment, self } = this.#runtime
    const { voterSets, voter } = this.#port
    if (!isTrial && this.#role === VOTERS) voterSets.forgetReported()
    const tally = new Tally()
    // A change of voters also uses up terms in which nobody was elected.
    const term = 1 + Math.max(above, this.highest, voter.highest(this.#role, self))
    const round = { isTrial, term, reason, tally, votes: new Map() }
    this.#round = round
    timers.set(`round ${this.#role}`, moment.nowMs + ROUND_MS, () => this.#fail())
    this.#ask(round, 0)
  }

  #ask(round: Round, tries: number): void {
    if (this.#round !== round) return
    const { timers, moment, self } = this.#runtime
    const { voterSets, voter } = this.#port
    const { isTrial, term, tally } = round
    tally.needAll(voterSets.counted)
    const request: VoteRequestMessage = {
      type: 'vote-request',
      isTrial,
      role: this.#role,
      term,
      ...voterSets.named,
    }
    const retryMs = AGAIN_AFTER_MS[tries]
    if (retryMs !== undefined) {
      timers.set(`ask ${this.#role}`, moment.nowMs + retryMs * moment.slowness, () =>
        this.#ask(round, tries + 1),
      )
    }
    for (const id of tally.missing()) {
      if (id !== self) this.#port.ask(id, request)
    }
    if (!voterSets.isVoter(self)) return
    const answer = voter.answer(self, request)
    this.know(answer.highest)
    this.#count(round, self, answer)
  }

  heardVote(from: NodeId, message: VoteMessage): void {
    const round = this.#round
    this.heard(from, message.highest)
    if (round === undefined || message.term !== round.term) return
    if (message.isTrial !== round.isTrial) return
    const successor = this.#port.voterSets.counting(message.successor)
    if (successor === undefined) return
    round.tally.need(successor)
    this.#count(round, from, message)
  }

  #count(round: Round, from: NodeId, { verdict, signature }: Answer): void {
    if (verdict !== 'granted' || this.#round !== round) return
    round.tally.add(from)
    if (signature !== undefined && !round.isTrial) round.votes.set(from, signature)
    if (!round.tally.isEnough) return
    this.#end()
    if (round.isTrial) return this.#begin(false, round.reason)
    this.#failures = 0
    const { term, reason, votes } = round
    this.know(term)
    this.#port.won({ role: this.#role, term, reason, votes })
  }

  #fail(): void {
    this.#end()
    this.#failures = Math.min(this.#failures + 1, 8)
    this.look()
  }

  #end(): void {
    const { timers } = this.#runtime
    this.#round = undefined
    timers.cancel(`round ${this.#role}`)
    timers.cancel(`ask ${this.#role}`)
  }

  /** Abandons the round after a switch to another voter history, in which its votes are invalid. */
  abandonRound(): void {
    this.#end()
  }

  /** Call when the role is removed or this node has won it. */
  stop(): void {
    this.#end()
    this.#runtime.timers.cancel(`look ${this.#role}`)
    this.#runtime.timers.cancel(this.#standing)
  }
}
