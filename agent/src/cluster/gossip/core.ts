// Membership as a deterministic state machine without I/O: `handle(input, moment)` returns effects.
// This file only connects the components and routes inputs to them.
import type { TrustStore } from '../identity/trust/trust-store.ts'
import type { Suite } from '../protocol/crypto/suite.ts'
import { type Address, isAmong } from '../protocol/encoding/address.ts'
import { encodeMessages, type Message } from '../protocol/message.ts'
import { tagKey } from '../protocol/session-keys.ts'
import type { RecordStatement } from '../protocol/statement.ts'
import { HandshakeFollowUp } from './after-handshake.ts'
import { Inbox } from './dispatch.ts'
import { MemberEvents } from './failure/member-events.ts'
import { Prober } from './failure/probe.ts'
import { Suspicions } from './failure/suspicion.ts'
import { Tombstones } from './failure/tombstones.ts'
import { Admission } from './join/admission.ts'
import { Beacons } from './join/beacons.ts'
import { Discovery } from './join/discovery-cipher.ts'
import { Handshake } from './join/handshake.ts'
import { Reconnector } from './join/reconnect.ts'
import { Sessions } from './join/sessions.ts'
import { StatementMerger } from './merge.ts'
import { Sync } from './spread/anti-entropy.ts'
import { Broadcasts } from './spread/broadcast.ts'
import { DetailsFetcher } from './spread/details-fetch.ts'
import { ReplyBudget } from './spread/reply-budget.ts'
import { BurstMode } from './state/burst-mode.ts'
import { Traffic } from './state/counters.ts'
import { LocalHealth } from './state/local-health.ts'
import { Self, type SelfOptions } from './state/local-record.ts'
import { addressOf, type Member, MemberTable } from './state/member-table.ts'
import { Prng } from './state/prng.ts'
import type { Runtime } from './state/runtime.ts'
import { StatementStore } from './state/statement-store.ts'
import { Timers } from './state/timers.ts'
import type { Effect, Input, Link, LocalFields, MemberState, Moment } from './state/types.ts'
import { isUnderstood } from './state/version.ts'

export interface GossipOptions extends SelfOptions {
  readonly suite: Suite
  readonly discoverySecret: Uint8Array
  readonly gossipSecret: Uint8Array
  /** The 32-bit seed of the random number generator. */
  readonly seed: number
  readonly hints: readonly Address[]
  readonly book: TrustStore
  /** How long dead members are remembered. The default is one day. */
  readonly deadRememberedMs?: number
}

export interface Held {
  readonly members: number
  /** Records of nodes that are not admitted. */
  readonly pending: number
  /** Receipts that arrived before the statements they depend on. */
  readonly early: number
  /** Admission statements. */
  readonly statements: number
  /** The trust store's per-node entries. */
  readonly noted: number
  readonly sessions: number
  /** Statements queued for broadcast. */
  readonly rumours: number
  readonly timers: number
}

export class Gossip {
  readonly roster: MemberTable
  readonly #options: GossipOptions
  readonly #runtime: Runtime
  readonly #agenda = new Timers()
  readonly #self: Self
  readonly #sessions: Sessions
  readonly #tagKey: Uint8Array
  readonly #holdings = new StatementStore()
  readonly #answers: ReplyBudget
  readonly #pace = new LocalHealth()
  readonly #rumours: Broadcasts
  readonly #suspicions: Suspicions
  readonly #graves: Tombstones
  readonly #prober: Prober
  readonly #sync: Sync
  readonly #greeter: Handshake
  readonly #healer: Reconnector
  readonly #beacons: Beacons
  readonly #admission: Admission
  readonly #reports: MemberEvents
  readonly #intake: StatementMerger
  readonly #blobs: DetailsFetcher
  readonly #inbox: Inbox
  readonly #meetings: HandshakeFollowUp
  readonly traffic = new Traffic()
  #moment: Moment
  #effects: Effect[] = []
  #links: readonly Link[] = []
  #isStarted = false

  constructor(options: GossipOptions, moment: Moment) {
    const { suite, clusterId, discoverySecret, nodeId } = options
    this.#options = options
    this.#moment = moment
    this.#tagKey = tagKey(discoverySecret, clusterId, suite)
    const secrets = { ...options, tagKey: this.#tagKey }
    this.#runtime = this.#makeRuntime()
    this.#self = new Self(options, suite)
    const runtime = this.#runtime
    this.roster = new MemberTable(nodeId, suite)
    this.roster.merge(this.#self.record)
    this.#sessions = new Sessions(secrets, suite, moment.nowMs)
    const storm = new BurstMode(runtime, this.roster)
    this.#rumours = new Broadcasts(runtime, this.roster, storm)
    this.#suspicions = new Suspicions(runtime, this.roster, this.#pace, storm, nodeId, {
      dateS: () => this.#admission.dateS,
      confirm: (member) => this.#prober.confirm(member),
      died: (member) => this.#died(member),
      changed: (member) => this.#reports.touch(member),
    })
    this.#prober = new Prober(runtime, this.roster, this.#pace, storm, {
      hello: (member) => this.#helloTo(member),
      accuse: (member) => this.#intake.accuse(member),
      view: () => this.#sync.view(),
    })
    this.#graves = new Tombstones(runtime, this.#suspicions, options, () => this.#admission.dateS)
    this.#answers = new ReplyBudget(runtime, this.roster, this.#holdings)
    this.#sync = new Sync({
      runtime,
      answers: this.#answers,
      roster: this.roster,
      holdings: this.#holdings,
      suspicions: this.#suspicions,
      graves: this.#graves,
      storm,
      pace: this.#pace,
    })
    this.#greeter = this.#makeGreeter(new Discovery(secrets, suite))
    this.#healer = new Reconnector(runtime, this.roster, storm, options.hints, {
      beacon: (to) => runtime.emit({ kind: 'send', to, bytes: this.#greeter.beacon(true) }),
      hello: (to) => this.#greeter.hello(to),
      isDue: (member) => this.#graves.isDue(member),
      forget: (member) => this.#intake.bury(member),
    })
    this.#beacons = new Beacons(runtime, ({ name }, to) =>
      runtime.emit({ kind: 'beacon', link: name, to, bytes: this.#greeter.beacon(false) }),
    )
    this.#reports = new MemberEvents(runtime, this.roster, this.#suspicions)
    this.#admission = new Admission(runtime, this.roster, this.#holdings, options, storm, {
      isNew: (statement, from) => this.#intake.isNew(statement, from),
      standingChanged: (id) => this.#intake.restand(id),
      dropped: (id) => {
        if (this.roster.get(id) === undefined) this.#sessions.forget(id)
      },
    })
    this.#blobs = new DetailsFetcher(runtime, this.#answers, this.roster, (id) =>
      runtime.emit({ kind: 'event', event: { kind: 'updated', id } }),
    )
    const parts = this.#parts()
    this.#intake = new StatementMerger(parts)
    this.#inbox = new Inbox({ ...parts, intake: this.#intake })
    const taking = { intake: this.#intake, inbox: this.#inbox }
    this.#meetings = new HandshakeFollowUp({ ...parts, ...taking, book: options.book, storm })
  }

  /** Returns the effects of an input, in the order in which to perform them. */
  handle(input: Input, moment: Moment): readonly Effect[] {
    this.#pace.passed(moment.nowMs, this.#agenda.nextMs())
    this.#moment = moment
    this.#effects = []
    switch (input.kind) {
      case 'start':
        this.#start()
        break
      case 'datagram':
        this.#inbox.datagram(input.bytes, input.from)
        break
      case 'wake':
        this.#agenda.runDue(moment.nowMs)
        break
      case 'beat':
        this.#prober.beat()
        this.#healer.beat()
        break
      case 'links':
        this.#setLinks(input.addresses, input.links)
        break
      case 'publish':
        this.#particulars(input.particulars, input.details)
        break
      case 'statements':
        for (const statement of input.statements) this.#intake.take(statement)
        break
      case 'leave':
        this.#leave()
        break
      case 'tell': {
        const member = this.roster.get(input.to)
        if (member !== undefined) this.#runtime.tell(member, [input.message])
        break
      }
      case 'hold':
        this.#intake.hold(input.statement, input.instead)
        break
    }
    this.#reports.report()
    return this.#effects
  }

  /**
   * Whether a datagram is from outside the cluster and can be dropped. Calling this before `handle`
   * limits the cost of a flood to one tag check per datagram.
   */
  isStrange(bytes: Uint8Array): boolean {
    return this.#inbox.isStrange(bytes)
  }

  /** Whether the last datagram handled came from `from` and was authenticated as a member's. */
  isMemberAt(from: Address): boolean {
    return this.#inbox.provenSource === from
  }

  /** When the next `wake` input is due, or undefined if no timer is set. */
  get wakeAtMs(): number | undefined {
    return this.#agenda.nextMs()
  }

  get record(): RecordStatement {
    return this.#self.record
  }

  /** The fields that this node last published about itself. */
  get particulars(): LocalFields {
    return this.#self.particulars
  }

  /** Whether this process stalled recently, which makes its timeouts unreliable. */
  get isTilted(): boolean {
    return this.#pace.isTilted(this.#moment.nowMs)
  }

  /** The factor by which members' replies, or this process's probes, are slower than usual. */
  get slowness(): number {
    return this.#pace.seenSlowness
  }

  get view(): bigint {
    return this.#sync.view()
  }

  /** Sizes of the state received from peers. Each is bounded, however much the peers send. */
  get held(): Held {
    return {
      members: this.roster.size,
      pending: this.#admission.waiting,
      early: this.#admission.early,
      statements: this.#holdings.size,
      noted: this.#options.book.noted,
      sessions: this.#sessions.size,
      rumours: this.#rumours.size,
      timers: this.#agenda.size,
    }
  }

  /** The components that handle datagrams and statements. */
  #parts() {
    return {
      runtime: this.#runtime,
      signer: this.#options,
      tagKey: this.#tagKey,
      self: this.#self,
      roster: this.roster,
      sessions: this.#sessions,
      greeter: this.#greeter,
      admission: this.#admission,
      holdings: this.#holdings,
      answers: this.#answers,
      prober: this.#prober,
      rumours: this.#rumours,
      suspicions: this.#suspicions,
      graves: this.#graves,
      sync: this.#sync,
      reports: this.#reports,
      blobs: this.#blobs,
      tellAt: (record: RecordStatement, to: Address, messages: readonly Message[]) =>
        this.#tellAt(record, to, messages),
    }
  }

  #makeGreeter(discovery: Discovery): Handshake {
    const { clusterId, nodeId } = this.#options
    return new Handshake(this.#runtime, this.roster, this.#self, clusterId, discovery, {
      isRevoked: (id) => this.#admission.isRevoked(id),
      isOurs: (address) => this.#isOurs(address),
      ownStatements: () => this.#admission.statementsOf(nodeId),
      takenBack: (id) => this.#meetings.takenBack(id),
      recordOfAnother: (id) => this.#meetings.recordOfAnother(id),
      met: (record, statements, isAnswer) => this.#meetings.met(record, statements, isAnswer),
      beaconHeard: (id) => this.#beacons.heard(id),
    })
  }

  #makeRuntime(): Runtime {
    const moment = (): Moment => this.#moment
    return {
      suite: this.#options.suite,
      dice: new Prng(this.#options.seed),
      agenda: this.#agenda,
      get moment() {
        return moment()
      },
      emit: (effect) => this.#effects.push(effect),
      ignore: (reason) => this.traffic.ignore(reason),
      tell: (member, messages, turn = 0) => this.#tell(member, messages, turn),
    }
  }

  /** The details that a member published about its machine, as unvalidated bytes. */
  detailsOf(member: Member): Uint8Array | undefined {
    return this.#blobs.of(member)
  }

  /** Like `detailsOf`, but returns the previous details while new ones are being fetched. */
  latestDetailsOf(member: Member): Uint8Array | undefined {
    return this.#blobs.latestOf(member)
  }

  /** The member's state as last reported in an event. */
  stateOf(member: Member): MemberState {
    return this.#reports.stateOf(member)
  }

  #particulars(particulars: LocalFields, blob: Uint8Array | undefined): void {
    const details = blob === undefined ? undefined : this.#blobs.setOwn(this.#self.id, blob)
    const whole = details === undefined ? particulars : { ...particulars, details }
    if (this.#self.setParticulars(whole)) this.#intake.publish()
  }

  #start(): void {
    if (this.#isStarted) return
    this.#isStarted = true
    this.#prober.start()
    this.#healer.start()
    for (const hint of this.#options.hints) if (!this.#isOurs(hint)) this.#greeter.hello(hint)
  }

  #setLinks(addresses: readonly Address[], links: readonly Link[]): void {
    this.#links = links
    const hasMoved = this.#self.setAddresses(addresses)
    if (hasMoved) {
      this.#intake.publish()
      this.#healer.linksChanged()
    }
    this.#beacons.setLinks(links, hasMoved)
  }

  #leave(): void {
    this.#self.leave(this.#admission.dateS)
    this.#intake.publish()
    // We will not be there to retransmit, so notify the members at once, in one bounded burst.
    const hearers = this.#runtime.dice.pick(this.roster.living(), 64)
    for (const member of hearers) {
      this.#tell(member, [{ type: 'statements', statements: [this.#self.record] }], 0)
    }
  }

  #tell(member: Member, messages: readonly Message[], turn: number): void {
    const to = addressOf(member, turn)
    // The recipient of a delayed message may have been revoked in the meantime.
    const isListed = this.roster.get(member.id) === member
    if (to === undefined || member.isSelf || !isListed) return
    this.#tellAt(member.record, to, messages)
  }

  #tellAt(record: RecordStatement, to: Address, messages: readonly Message[]): void {
    if (!isUnderstood(record.body)) return
    const plain = encodeMessages(messages)
    const bytes = this.#sessions.seal(record, plain, this.#moment.nowMs)
    if (bytes === undefined) return
    this.traffic.send(messages)
    this.#runtime.emit({ kind: 'send', to, bytes })
  }

  #died(member: Member): void {
    this.#sync.changed()
    this.#reports.touch(member)
  }

  #helloTo(member: Member): void {
    const to = addressOf(member, 0)
    if (to !== undefined) this.#greeter.hello(to)
  }

  #isOurs(address: Address): boolean {
    const { addresses } = this.#self
    return isAmong(address, addresses) || this.#links.some((one) => isAmong(address, one.beacons))
  }
}
