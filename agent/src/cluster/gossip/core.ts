// Membership as a deterministic state machine without I/O: `handle(input, moment)` returns effects.
// This file only connects the components and routes inputs to them.
import type { TrustStore } from '../identity/trust/trust-store.ts'
import type { Suite } from '../protocol/crypto/suite.ts'
import { type Address, isAmong } from '../protocol/encoding/address.ts'
import { encodeMessages, type Message } from '../protocol/message.ts'
import { tagKey } from '../protocol/session-keys.ts'
import type { RecordStatement } from '../protocol/statement.ts'
import { HandshakeFollowUp } from './after-handshake.ts'
import { Dispatcher } from './dispatch.ts'
import { MemberEvents } from './failure/member-events.ts'
import { Prober } from './failure/probe.ts'
import { Suspicions } from './failure/suspicion.ts'
import { Tombstones } from './failure/tombstones.ts'
import { Admission } from './join/admission.ts'
import { Beacons } from './join/beacons.ts'
import { DiscoveryCipher } from './join/discovery-cipher.ts'
import { Handshake } from './join/handshake.ts'
import { Reconnector } from './join/reconnect.ts'
import { Sessions } from './join/sessions.ts'
import { StatementMerger } from './merge.ts'
import { AntiEntropy } from './spread/anti-entropy.ts'
import { Broadcasts } from './spread/broadcast.ts'
import { DetailsFetcher } from './spread/details-fetch.ts'
import { ReplyBudget } from './spread/reply-budget.ts'
import { BurstMode } from './state/burst-mode.ts'
import { Traffic } from './state/counters.ts'
import { LocalHealth } from './state/local-health.ts'
import { LocalRecord, type SelfOptions } from './state/local-record.ts'
import { addressOf, type Member, MemberTable } from './state/member-table.ts'
import { packedMessages } from './state/packing.ts'
import { Prng } from './state/prng.ts'
import type { Runtime } from './state/runtime.ts'
import { StatementStore } from './state/statement-store.ts'
import { Timers } from './state/timers.ts'
import type { Effect, Input, Link, LocalFields, MemberState, Moment } from './state/types.ts'
import { isCompatible } from './state/version.ts'

export interface GossipOptions extends SelfOptions {
  readonly suite: Suite
  readonly discoverySecret: Uint8Array
  readonly gossipSecret: Uint8Array
  /** The 32-bit seed of the random number generator. */
  readonly seed: number
  readonly hints: readonly Address[]
  readonly trustStore: TrustStore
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
  readonly broadcasts: number
  readonly timers: number
}

export class Gossip {
  readonly memberTable: MemberTable
  readonly #options: GossipOptions
  readonly #runtime: Runtime
  readonly #timers = new Timers()
  readonly #self: LocalRecord
  readonly #sessions: Sessions
  readonly #tagKey: Uint8Array
  readonly #statementStore = new StatementStore()
  readonly #answers: ReplyBudget
  readonly #localHealth = new LocalHealth()
  readonly #broadcasts: Broadcasts
  readonly #suspicions: Suspicions
  readonly #tombstones: Tombstones
  readonly #prober: Prober
  readonly #sync: AntiEntropy
  readonly #handshake: Handshake
  readonly #reconnector: Reconnector
  readonly #beacons: Beacons
  readonly #admission: Admission
  readonly #reports: MemberEvents
  readonly #merger: StatementMerger
  readonly #blobs: DetailsFetcher
  readonly #dispatcher: Dispatcher
  readonly #afterHandshake: HandshakeFollowUp
  readonly traffic = new Traffic()
  #moment: Moment
  #effects: Effect[] = []
  #links: readonly Link[] = []
  #isStarted = false

  constructor(options: GossipOptions, moment: Moment) {
    const { suite, clusterId, discoverySecret, nodeId, trustStore } = options
    this.#options = options
    this.#moment = moment
    this.#tagKey = tagKey(discoverySecret, clusterId, suite)
    const secrets = { ...options, tagKey: this.#tagKey }
    this.#runtime = this.#makeRuntime()
    this.#self = new LocalRecord(options, suite)
    const runtime = this.#runtime
    const members = new MemberTable(nodeId, suite)
    this.memberTable = members
    members.merge(this.#self.record)
    this.#sessions = new Sessions(secrets, suite, moment.nowMs)
    const burst = new BurstMode(runtime, members)
    this.#broadcasts = new Broadcasts(runtime, members, burst)
    this.#suspicions = new Suspicions(runtime, members, this.#localHealth, burst, nodeId, {
      dateS: () => this.#admission.dateS,
      confirm: (member) => this.#prober.confirm(member),
      died: (member) => this.#died(member),
      changed: (member) => this.#reports.touch(member),
    })
    this.#prober = new Prober(runtime, members, this.#localHealth, burst, {
      hello: (member) => this.#helloTo(member),
      accuse: (member) => this.#merger.accuse(member),
      view: () => this.#sync.view(),
    })
    this.#tombstones = new Tombstones(
      runtime,
      this.#suspicions,
      options,
      () => this.#admission.dateS,
    )
    this.#answers = new ReplyBudget(runtime, members, this.#statementStore)
    this.#sync = new AntiEntropy({
      runtime,
      answers: this.#answers,
      memberTable: members,
      statementStore: this.#statementStore,
      suspicions: this.#suspicions,
      tombstones: this.#tombstones,
      burst,
      localHealth: this.#localHealth,
    })
    this.#handshake = this.#makeHandshake(new DiscoveryCipher(secrets, suite))
    this.#reconnector = new Reconnector(runtime, members, burst, options.hints, {
      beacon: (to) => runtime.emit({ kind: 'send', to, bytes: this.#handshake.beacon(true) }),
      hello: (to) => this.#handshake.hello(to),
      isDue: (member) => this.#tombstones.isDue(member),
      forget: (member) => this.#merger.bury(member),
    })
    this.#beacons = new Beacons(runtime, ({ name }, to) =>
      runtime.emit({ kind: 'beacon', link: name, to, bytes: this.#handshake.beacon(false) }),
    )
    this.#reports = new MemberEvents(runtime, members, this.#suspicions)
    this.#admission = new Admission(runtime, members, this.#statementStore, options, burst, {
      isNew: (statement, from) => this.#merger.isNew(statement, from),
      standingChanged: (id) => this.#merger.updateStatus(id),
      dropped: (id) => {
        if (members.get(id) === undefined) this.#sessions.forget(id)
      },
    })
    const updated = (id: string) => runtime.emit({ kind: 'event', event: { kind: 'updated', id } })
    this.#blobs = new DetailsFetcher(runtime, this.#answers, members, updated, () => this.slowness)
    const parts = this.#parts()
    this.#merger = new StatementMerger(parts)
    this.#dispatcher = new Dispatcher({ ...parts, merger: this.#merger })
    const taking = { merger: this.#merger, inbox: this.#dispatcher }
    this.#afterHandshake = new HandshakeFollowUp({ ...parts, ...taking, trustStore, burst })
  }

  /** Returns the effects of an input, in the order in which to perform them. */
  handle(input: Input, moment: Moment): readonly Effect[] {
    this.#localHealth.passed(moment.nowMs, this.#timers.nextMs())
    this.#moment = moment
    this.#effects = []
    switch (input.kind) {
      case 'start':
        this.#start()
        break
      case 'datagram':
        this.#dispatcher.datagram(input.bytes, input.from)
        break
      case 'wake':
        this.#timers.runDue(moment.nowMs)
        break
      case 'beat':
        this.#prober.beat()
        this.#reconnector.beat()
        break
      case 'links':
        this.#setLinks(input.addresses, input.links)
        break
      case 'publish':
        this.#localFields(input.localFields, input.details)
        break
      case 'statements':
        for (const statement of input.statements) this.#merger.take(statement)
        break
      case 'leave':
        this.#leave()
        break
      case 'tell': {
        const member = this.memberTable.get(input.to)
        if (member === undefined) break
        for (const each of packedMessages(input.message, input.more)) this.#tell(member, each, 0)
        break
      }
      case 'hold':
        this.#merger.hold(input.statement, input.instead)
        break
    }
    this.#reports.report()
    return this.#effects
  }

  /**
   * Whether a datagram is from outside the cluster and can be dropped. Calling this before `handle`
   * limits the cost of a flood to one tag check per datagram.
   */
  isForeign(bytes: Uint8Array): boolean {
    return this.#dispatcher.isForeign(bytes)
  }

  /** Whether the last datagram handled came from `from` and was authenticated as a member's. */
  isMemberAt(from: Address): boolean {
    return this.#dispatcher.provenSource === from
  }

  /** When the next `wake` input is due, or undefined if no timer is set. */
  get wakeAtMs(): number | undefined {
    return this.#timers.nextMs()
  }

  get record(): RecordStatement {
    return this.#self.record
  }

  /** The fields that this node last published about itself. */
  get localFields(): LocalFields {
    return this.#self.localFields
  }

  /** Whether this process stalled recently, which makes its timeouts unreliable. */
  get isTilted(): boolean {
    return this.#localHealth.isTilted(this.#moment.nowMs)
  }

  /** The factor by which members' replies, or this process's probes, are slower than usual. */
  get slowness(): number {
    return this.#localHealth.seenSlowness
  }

  get view(): bigint {
    return this.#sync.view()
  }

  /** Sizes of the state received from peers. Each is bounded, however much the peers send. */
  get held(): Held {
    return {
      members: this.memberTable.size,
      pending: this.#admission.waiting,
      early: this.#admission.early,
      statements: this.#statementStore.size,
      noted: this.#options.trustStore.noted,
      sessions: this.#sessions.size,
      broadcasts: this.#broadcasts.size,
      timers: this.#timers.size,
    }
  }

  /** The components that handle datagrams and statements. */
  #parts() {
    return {
      runtime: this.#runtime,
      signer: this.#options,
      tagKey: this.#tagKey,
      self: this.#self,
      memberTable: this.memberTable,
      sessions: this.#sessions,
      handshake: this.#handshake,
      admission: this.#admission,
      statementStore: this.#statementStore,
      answers: this.#answers,
      prober: this.#prober,
      broadcasts: this.#broadcasts,
      suspicions: this.#suspicions,
      tombstones: this.#tombstones,
      sync: this.#sync,
      reports: this.#reports,
      blobs: this.#blobs,
      tellAt: (record: RecordStatement, to: Address, messages: readonly Message[]) =>
        this.#tellAt(record, to, messages),
    }
  }

  #makeHandshake(discovery: DiscoveryCipher): Handshake {
    const { clusterId, nodeId } = this.#options
    return new Handshake(this.#runtime, this.memberTable, this.#self, clusterId, discovery, {
      isRevoked: (id) => this.#admission.isRevoked(id),
      isOurs: (address) => this.#isOurs(address),
      ownStatements: () => this.#admission.statementsOf(nodeId),
      takenBack: (id) => this.#afterHandshake.takenBack(id),
      recordOfAnother: (id) => this.#afterHandshake.recordOfAnother(id),
      met: (record, statements, isAnswer) => this.#afterHandshake.met(record, statements, isAnswer),
      beaconHeard: (id) => this.#beacons.heard(id),
    })
  }

  #makeRuntime(): Runtime {
    const moment = (): Moment => this.#moment
    return {
      suite: this.#options.suite,
      prng: new Prng(this.#options.seed),
      timers: this.#timers,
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

  #localFields(localFields: LocalFields, blob: Uint8Array | undefined): void {
    const details = blob === undefined ? undefined : this.#blobs.setOwn(this.#self.id, blob)
    const whole = details === undefined ? localFields : { ...localFields, details }
    if (this.#self.setParticulars(whole)) this.#merger.publish()
  }

  #start(): void {
    if (this.#isStarted) return
    this.#isStarted = true
    this.#prober.start()
    this.#reconnector.start()
    for (const hint of this.#options.hints) if (!this.#isOurs(hint)) this.#handshake.hello(hint)
  }

  #setLinks(addresses: readonly Address[], links: readonly Link[]): void {
    this.#links = links
    const hasMoved = this.#self.setAddresses(addresses)
    if (hasMoved) {
      this.#merger.publish()
      this.#reconnector.linksChanged()
    }
    this.#beacons.setLinks(links, hasMoved)
  }

  #leave(): void {
    this.#self.leave(this.#admission.dateS)
    this.#merger.publish()
    // We will not be there to retransmit, so notify the members at once, in one bounded burst.
    const hearers = this.#runtime.prng.pick(this.memberTable.living(), 64)
    for (const member of hearers) {
      this.#tell(member, [{ type: 'statements', statements: [this.#self.record] }], 0)
    }
  }

  #tell(member: Member, messages: readonly Message[], turn: number): void {
    const to = addressOf(member, turn)
    // The recipient of a delayed message may have been revoked in the meantime.
    const isListed = this.memberTable.get(member.id) === member
    if (to === undefined || member.isSelf || !isListed) return
    this.#tellAt(member.record, to, messages)
  }

  #tellAt(record: RecordStatement, to: Address, messages: readonly Message[]): void {
    if (!isCompatible(record.body)) return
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
    if (to !== undefined) this.#handshake.hello(to)
  }

  #isOurs(address: Address): boolean {
    const { addresses } = this.#self
    return isAmong(address, addresses) || this.#links.some((one) => isAmong(address, one.beacons))
  }
}
