// Elections as a deterministic state machine without I/O: a bully algorithm with quorums and
// fencing. For each role the best-ranked member stands first, and a majority of the voters decides.
// This file connects the components and routes inputs to them.

import { Prng } from '../gossip/state/prng.ts'
import { Timers } from '../gossip/state/timers.ts'
import type { Suite } from '../protocol/crypto/suite.ts'
import type { ElectionMessage, VoteMessage, VoteRequestMessage } from '../protocol/election.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import { NONE, voteBytes } from '../protocol/mandate.ts'
import type { QuorumCertificateStatement, Signer } from '../protocol/statement.ts'
import { Campaign, type Won } from './candidate.ts'
import { LEAVE_LATEST_MS, RAISE_AGAIN_MS } from './config.ts'
import { Fence } from './fencing.ts'
import { LeaderLeases } from './leases.ts'
import { QuorumCertificates } from './mandates.ts'
import { Peers } from './ranking.ts'
import { Reconfiguration, VOTERS } from './reconfiguration.ts'
import type { Runtime } from './runtime.ts'
import { Handover } from './transfer.ts'
import type { Effect, Input, Moment, Peer, PersistedVotes, Role } from './types.ts'
import { VoteLog } from './vote-log.ts'
import { Voter } from './voter.ts'
import { VoterSets } from './voter-set.ts'

export interface ElectionOptions extends Signer {
  readonly suite: Suite
  readonly nodeId: NodeId
  /** The 32-bit seed of the random number generator. */
  readonly seed: number
  /** The vote log as last persisted. */
  readonly promises: PersistedVotes
  /** The number of members that the seed expects. The first voter set waits for them. */
  readonly expected: number
}

const VOTERS_ROLE: Role = { name: VOTERS, isStateful: false, isReady: true }
const NO_SIGNATURE = new Uint8Array(64)

export class Election {
  readonly voterSets: VoterSets
  readonly mandates: QuorumCertificates
  readonly #runtime: Runtime
  readonly #voteLog: VoteLog
  readonly #voter: Voter
  readonly #tenures: LeaderLeases
  readonly #reconfiguration: Reconfiguration
  readonly #fence: Fence
  readonly #handover: Handover
  readonly #timers = new Timers()
  #roles: ReadonlyMap<string, Role> = new Map([[VOTERS, VOTERS_ROLE]])
  readonly #campaigns = new Map<string, Campaign>()
  /** When this node last raised its term in each role that it held. */
  readonly #raisedMs = new Map<string, number>()
  #moment: Moment
  #effects: Effect[] = []
  #isStarted = false

  constructor(options: ElectionOptions, moment: Moment) {
    this.#moment = moment
    this.#runtime = this.#makeRuntime(options)
    const runtime = this.#runtime
    this.#voteLog = new VoteLog(options.promises, (effect) => runtime.emit(effect))
    this.voterSets = new VoterSets(runtime, this.#voteLog, {
      changed: (isOther) => this.#votersChanged(isOther),
      hasElected: (id, term) => {
        const mandate = this.mandates.of(VOTERS)?.body
        return mandate?.term === term && mandate.coordinator === id
      },
    })
    const knownTerm = (role: string) => this.#campaigns.get(role)?.known
    this.mandates = new QuorumCertificates(runtime, this.voterSets)
    this.#voter = new Voter(runtime, this.voterSets, this.#voteLog, this.mandates, knownTerm)
    this.#fence = new Fence(this.#voteLog, this.mandates)
    this.#tenures = new LeaderLeases(runtime, {
      voterSets: this.voterSets,
      voter: this.#voter,
      renew: (to, message, more) => runtime.emit({ kind: 'tell', to, message, more }),
      ask: (to, request) => this.#tell(to, request),
      publish: (mandate) => this.#publish(mandate),
      ended: (role, reason, wasActing) => {
        if (wasActing) runtime.emit({ kind: 'event', event: { kind: 'ended', role, reason } })
        this.#campaigns.get(role)?.ended(wasActing && reason === 'lost')
      },
    })
    this.#handover = new Handover(runtime, {
      voterSets: this.voterSets,
      tenures: this.#tenures,
      voter: this.#voter,
      role: (name) => this.#roles.get(name),
      coordinatorOf: (role) => this.mandates.of(role)?.body.coordinator,
      tell: (to, message) => this.#tell(to, message),
    })
    this.#reconfiguration = new Reconfiguration(runtime, {
      voterSets: this.voterSets,
      expected: options.expected,
      term: () =>
        this.#tenures.leaseUntilMs(VOTERS) === undefined ? undefined : this.#tenures.term(VOTERS),
      propose: (to, proposal) => {
        // Send our quorum certificate first: a voter consents only if it knows we were elected.
        const mandate = this.mandates.of(VOTERS)
        for (const statement of mandate === undefined ? [proposal] : [mandate, proposal]) {
          runtime.emit({ kind: 'give', to, statement })
        }
      },
      highest: () => this.#voteLog.highest,
      raise: (above) => this.#campaigns.get(VOTERS)?.raise(above),
    })
    this.#campaigns.set(VOTERS, this.#campaign(VOTERS))
  }

  /** Returns the effects of an input, in the order in which to perform them. */
  handle(input: Input, moment: Moment): readonly Effect[] {
    this.#moment = moment
    this.#effects = []
    this.#tenures.expire()
    switch (input.kind) {
      case 'start':
        this.#start()
        break
      case 'wake':
        this.#timers.runDue(moment.nowMs)
        break
      case 'peers':
        this.#setPeers(input.peers)
        break
      case 'roles':
        this.#setRoles(input.roles)
        break
      case 'message':
        if (this.#runtime.peers.get(input.from) !== undefined) {
          this.#hear(input.from, input.message)
        }
        break
      case 'offered':
        this.#offered(input)
        break
      case 'busy':
        this.#handover.setBusy(input.role, input.isBusy)
        break
      case 'move':
        this.#handover.move(input.role, input.to)
        break
      case 'resign':
        for (const role of this.#tenures.roles()) this.#handover.resign(role, 'resigned')
        break
      case 'leave':
        this.#handover.leave(moment.nowMs + LEAVE_LATEST_MS)
        break
      case 'act':
        this.#judge(input.mandate, input.from)
        break
    }
    return this.#effects
  }

  get wakeAtMs(): number | undefined {
    return this.#timers.nextMs()
  }

  /**
   * When this node's lease on the role ends, on the clock of `Moment.nowMs`, or undefined if it has
   * none. Compare it with the clock before acting, because time has passed since the last input.
   */
  leaseUntilMs(role: string): number | undefined {
    return this.#tenures.leaseUntilMs(role)
  }

  /** The lease that this node has granted as a voter. */
  lease(role: string): ReturnType<Voter['leaseOf']> {
    return this.#voter.leaseOf(role)
  }

  get roles(): readonly Role[] {
    return [...this.#roles.values()]
  }

  #makeRuntime(options: ElectionOptions): Runtime {
    const moment = (): Moment => this.#moment
    return {
      suite: options.suite,
      signer: options,
      self: options.nodeId,
      prng: new Prng(options.seed),
      timers: this.#timers,
      peers: new Peers(options.suite),
      get moment() {
        return moment()
      },
      emit: (effect) => this.#effects.push(effect),
    }
  }

  #campaign(role: string): Campaign {
    const campaign = new Campaign(role, this.#runtime, {
      voterSets: this.voterSets,
      voter: this.#voter,
      ask: (to, request) => this.#tell(to, request),
      prompt: (to, name, term) => this.#tell(to, { type: 'vacant', role: name, term }),
      isHeldHere: (name) => this.#tenures.has(name),
      wasHeld: (name) => this.mandates.of(name) !== undefined,
      isReady: (name) => this.#roles.get(name)?.isReady === true,
      won: (won) => this.#won(won),
    })
    campaign.know(this.#voteLog.ballot(role)?.term ?? 0)
    return campaign
  }

  #tell(to: NodeId, message: ElectionMessage): void {
    this.#runtime.emit({ kind: 'tell', to, message })
  }

  /** Announces the persisted voter set, because peers may have none or a different one. */
  #start(): void {
    this.#isStarted = true
    for (const statement of this.voterSets.held) {
      this.#runtime.emit({ kind: 'hold', statement, instead: [] })
    }
    this.#look()
    this.#reconfiguration.look()
  }

  #look(): void {
    if (!this.#isStarted) return
    for (const campaign of this.#campaigns.values()) campaign.look()
  }

  #setRoles(roles: readonly Role[]): void {
    this.#roles = new Map([VOTERS_ROLE, ...roles].map((role) => [role.name, role]))
    this.#runtime.peers.setRoles(roles)
    for (const [name, campaign] of this.#campaigns) {
      if (this.#roles.has(name)) continue
      campaign.stop()
      this.#campaigns.delete(name)
      if (this.#tenures.has(name)) this.#handover.resign(name, 'resigned')
    }
    for (const name of this.#roles.keys()) {
      if (!this.#campaigns.has(name)) this.#campaigns.set(name, this.#campaign(name))
    }
    this.#handover.rolesChanged()
    this.#look()
  }

  #setPeers(peers: readonly Peer[]): void {
    const able = (): string =>
      [...this.#runtime.peers.all()]
        .filter(({ id }) => this.#runtime.peers.isFit(id))
        .map(({ id, isHealthy }) => `${id} ${isHealthy}`)
        .toSorted()
        .join()
    const before = able()
    this.#runtime.peers.set(peers)
    if (before === able()) return
    this.#handover.membersChanged()
    this.mandates.takeWaiting()
    if (this.#isStarted) this.#reconfiguration.membersChanged()
    this.#look()
  }

  #votersChanged(isOtherHistory: boolean): void {
    if (isOtherHistory) {
      for (const role of this.#tenures.roles()) this.#tenures.end(role, 'lost')
      for (const campaign of this.#campaigns.values()) campaign.abandonRound()
    }
    this.mandates.takeWaiting()
    this.#reconfiguration.look()
    this.#look()
  }

  #hear(from: NodeId, message: ElectionMessage): void {
    switch (message.type) {
      case 'vote-request':
        return this.#answer(from, message)
      case 'vote':
        if (message.verdict === 'granted' && !this.#isSigned(from, message)) return undefined
        this.#campaigns.get(message.role)?.heardVote(from, message)
        if (message.verdict === 'granted' && !message.isTrial) {
          this.#tenures.heardVote(from, message.role, message.term, message.signature)
        }
        return undefined
      case 'renew': {
        const refused = this.#voter.renew(from, message)
        const { sequence, tenures } = message
        const successor = this.voterSets.agreed
        this.#tell(from, { type: 'renewed', sequence, refused, successor })
        if (this.voterSets.isBehind(message)) this.#giveVoters(from)
        for (const { role } of tenures) this.#campaigns.get(role)?.look()
        return this.#tenures.heardRenewal(from)
      }
      case 'renewed':
        if (!this.#tenures.renewed(from, message)) return undefined
        for (const { role, term } of message.refused) {
          this.#campaigns.get(role)?.heard(from, term)
          this.#heardTerm(role, term)
        }
        return undefined
      case 'consent':
        return this.#reconfiguration.consented(from, message)
      case 'resign':
        return this.#heardResign(from, message)
      case 'vacant':
        this.#campaigns.get(message.role)?.heard(from, message.term)
        // A new term aborts the old term's work, so only an eligible node may force one.
        if (this.#runtime.peers.isEligible(from)) this.#heardTerm(message.role, message.term)
        return this.#campaigns.get(message.role)?.standVacant()
      case 'voters-request':
        return this.voterSets.giveMissed(from, message.version)
    }
  }

  #answer(from: NodeId, request: VoteRequestMessage): void {
    const { role, term, isTrial } = request
    const { signature = NO_SIGNATURE, ...answer } = this.#voter.answer(from, request)
    const successor = this.voterSets.agreed
    this.#tell(from, { type: 'vote', isTrial, role, term, ...answer, signature, successor })
    if (this.voterSets.isBehind(request)) this.#giveVoters(from)
  }

  #giveVoters(to: NodeId): void {
    const { statement } = this.voterSets
    if (statement !== undefined) this.#runtime.emit({ kind: 'give', to, statement })
  }

  /** Verifies a vote, because one forged vote would invalidate our quorum certificate. */
  #isSigned(from: NodeId, { role, term, isTrial, signature }: VoteMessage): boolean {
    if (isTrial) return true
    const { suite, signer, self } = this.#runtime
    const genesis = this.voterSets.current?.history ?? NONE
    const bytes = voteBytes({ genesis, role, term, coordinator: self }, signer.clusterId)
    return suite.verify(keyOf(from), bytes, signature)
  }

  /**
   * Raises our term above a higher one that a peer reports. Rate-limited, so that a peer cannot
   * keep forcing new terms.
   */
  #heardTerm(role: string, term: number): void {
    const own = this.#tenures.term(role)
    const { nowMs } = this.#moment
    const sinceMs = nowMs - (this.#raisedMs.get(role) ?? Number.NEGATIVE_INFINITY)
    if (own === undefined || term <= own || sinceMs < RAISE_AGAIN_MS) return
    this.#raisedMs.set(role, nowMs)
    this.#campaigns.get(role)?.raise(term)
  }

  #heardResign(from: NodeId, message: Extract<ElectionMessage, { type: 'resign' }>): void {
    const { role, term, successor } = message
    if (role === VOTERS && term === 0) return this.#reconfiguration.resigned(from)
    const campaign = this.#campaigns.get(role)
    this.#voter.resign(from, message, successor[0])
    campaign?.heard(from, term)
    if (successor[0] === this.#runtime.self) campaign?.stand('moved')
    else campaign?.look()
  }

  #offered({ statement, from }: Extract<Input, { kind: 'offered' }>): void {
    switch (statement.kind) {
      case 'mandate': {
        const { role, term, coordinator } = statement.body
        if (!this.mandates.take(statement)) return undefined
        this.#campaigns.get(role)?.know(term)
        return this.#handover.taken(role, coordinator)
      }
      case 'reset':
        this.voterSets.takeReset(statement)
        return undefined
      case 'voters': {
        if (statement.body.consents.length > 0) {
          this.voterSets.take(statement, from)
          return undefined
        }
        const consent = this.voterSets.consider(statement)
        if (consent !== undefined && from !== undefined) this.#tell(from, consent)
        return undefined
      }
    }
  }

  /** Applies fencing. A fenced coordinator is sent the higher term, or it could never recover. */
  #judge(mandate: QuorumCertificateStatement, from: NodeId): void {
    const verdict = this.#fence.judge(mandate, from)
    this.#runtime.emit({ kind: 'judged', verdict })
    if (verdict.kind !== 'fenced') return
    const { role } = mandate.body
    if (from === this.#runtime.self) this.#heardTerm(role, verdict.term)
    else this.#tell(from, { type: 'vacant', role, term: verdict.term })
  }

  #won(won: Won): void {
    this.#tenures.begin(won)
    this.#campaigns.get(won.role)?.stop()
  }

  #publish(mandate: QuorumCertificateStatement): void {
    const { role, term } = mandate.body
    const isNew = this.mandates.of(role)?.body.term !== term
    this.mandates.take(mandate)
    if (isNew) this.#runtime.emit({ kind: 'event', event: { kind: 'elected', role, mandate } })
    if (role === VOTERS) this.#reconfiguration.look()
    this.#handover.watch(role)
  }
}
