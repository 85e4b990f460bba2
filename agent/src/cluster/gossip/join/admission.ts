// Connects the trust store to gossip. Requests missing certificates, holds the records of nodes
// that are not yet admitted, and checks once that their certificates have not expired. It then
// signs a receipt, which attests that the node joined while its certificates were valid.
import type { TrustStore } from '../../identity/trust/trust-store.ts'
import { type NodeId, type ShortId, shortOf } from '../../protocol/encoding/node-id.ts'
import { MAX_DIGESTS } from '../../protocol/message.ts'
import {
  type AdmissionStatement,
  makeStatement,
  type RecordStatement,
  type ResetStatement,
  type Signer,
  type Statement,
} from '../../protocol/statement.ts'
import type { BurstMode } from '../state/burst-mode.ts'
import { MAX_PENDING } from '../state/config.ts'
import { type MemberTable, pointOf } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'
import type { StatementStore } from '../state/statement-store.ts'
import { PendingReceipts } from './pending-receipts.ts'

export interface AdmissionPort {
  isNew(statement: Statement, from?: RecordStatement): void
  standingChanged(id: NodeId): void
  /** The node's pending record was evicted. */
  dropped(id: NodeId): void
}

/** A pending record and its sender. */
interface Waiting {
  readonly record: RecordStatement
  readonly from: RecordStatement | undefined
  /** A member that has accepted the local node, and lists the pending node as a member. */
  readonly holder: NodeId | undefined
}

/** From this cluster size on, a node should have two receipts. */
const TWO_RECEIPTS_FROM = 4
/** How long to wait for a receipt, which arrives with its node's credentials or just after. */
const RECEIPT_AFTER_MS = 150
/** Members take turns to sign a receipt, closest id first, so that usually only one signs. */
const MIN_TURN_MS = 4000
/**
 * Turns grow with the cluster, so that an earlier signer's receipt arrives first, even in a burst.
 */
const TURN_PER_MEMBER_MS = 150
/** This many closest members get a turn each. The rest are spread by distance over as many more. */
const TURNS = 8
/**
 * Signing waits until no node has joined for one turn. A burst defers it in steps of this length.
 */
const QUIET_WAIT_MS = 5000
/** The limit on that wait, because a cluster may never be quiet. */
const MAX_QUIET_WAIT_MS = 60_000
/**
 * Receipts for nodes that joined together are spread over `INTERVAL_PER_PAIR_MS * members^2`, at most
 * MAX_INTERVAL_MS, because every member has to process every receipt.
 */
const INTERVAL_PER_PAIR_MS = 8
const MAX_INTERVAL_MS = 90_000
/** A node signs no receipts for this long after it starts, while it learns which ones exist. */
const SETTLED_AFTER_MS = 4000

export class Admission {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  readonly #statementStore: StatementStore
  readonly #trustStore: TrustStore
  readonly #signer: Signer
  readonly #self: NodeId
  readonly #burst: BurstMode
  readonly #port: AdmissionPort
  readonly #settledMs: number
  /** When a node was last admitted here. */
  #admittedMs = Number.NEGATIVE_INFINITY
  /** Records of nodes that are not admitted, oldest first. */
  readonly #pending = new Map<NodeId, Waiting>()
  readonly #early = new PendingReceipts()
  /** Nodes with new statements, whose receipts arrived before those and must be checked again. */
  readonly #renewed: NodeId[] = []
  #isTakingEarly = false
  /** Nodes whose credentials are missing, each with the member to ask for them. */
  readonly #toAsk = new Map<NodeId, RecordStatement>()

  constructor(
    runtime: Runtime,
    memberTable: MemberTable,
    statementStore: StatementStore,
    options: Signer & { readonly trustStore: TrustStore; readonly nodeId: NodeId },
    burst: BurstMode,
    port: AdmissionPort,
  ) {
    this.#runtime = runtime
    this.#memberTable = memberTable
    this.#statementStore = statementStore
    this.#trustStore = options.trustStore
    this.#signer = options
    this.#self = options.nodeId
    this.#burst = burst
    this.#port = port
    for (const statement of this.#trustStore.statements()) this.#statementStore.add(statement)
    this.#settledMs = runtime.moment.nowMs + SETTLED_AFTER_MS
  }

  /** This node always counts as a member, even if nobody has accepted it. */
  isMember(id: NodeId): boolean {
    if (id === this.#self) return true
    const standing = this.#trustStore.standing(id)
    return standing === 'admitted' || standing === 'quarantined'
  }

  /** The local time in seconds since 1970, but never before the trust store's lower bound. */
  get dateS(): number {
    return Math.max(this.#runtime.moment.dateS, this.#trustStore.newestDate())
  }

  isRevoked(id: NodeId): boolean {
    return this.#trustStore.standing(id) === 'revoked'
  }

  isByOperator(reset: ResetStatement): boolean {
    return this.#trustStore.orders.isByOperator(reset)
  }

  isQuarantined(id: NodeId): boolean {
    return this.#trustStore.standing(id) === 'quarantined'
  }

  statementsOf(id: NodeId): readonly Statement[] {
    return this.#trustStore.statementsOf(id)
  }

  wanted(digests: ReadonlySet<string>): Statement[] {
    return [...digests].flatMap((digest) => this.#statementStore.get(digest) ?? [])
  }

  /** The number of pending records. */
  get waiting(): number {
    return this.#pending.size
  }

  /** The number of receipts that wait for other statements. */
  get early(): number {
    return this.#early.size
  }

  /** The record of a node that is not admitted. */
  pending(short: ShortId): RecordStatement | undefined {
    for (const [id, { record }] of this.#pending) if (shortOf(id) === short) return record
    return undefined
  }

  /** Whether exactly this record is pending, and so has already been verified. */
  isWaiting({ digest, body }: RecordStatement): boolean {
    return this.#pending.get(body.nodeId)?.record.digest === digest
  }

  /** Holds a verified record until its node is admitted, and tries to admit it now. */
  wait(record: RecordStatement, from?: RecordStatement): void {
    const { nodeId } = record.body
    const holder = this.#holder(from) ?? this.#pending.get(nodeId)?.holder
    this.#pending.delete(nodeId)
    if (this.#pending.size >= MAX_PENDING) {
      const oldest = this.#pending.keys().next().value
      if (oldest !== undefined) {
        this.#pending.delete(oldest)
        this.#port.dropped(oldest)
      }
    }
    this.#pending.set(nodeId, { record, from, holder })
    if (from?.body.nodeId === nodeId && this.#judge(nodeId, true)) return
    if (this.#trustStore.standing(nodeId) === 'unjudged') return this.#judgeLater(nodeId)
    this.#runtime.ignore('not admitted')
    if (from !== undefined && from.body.nodeId !== nodeId) this.#askLater(from, nodeId)
  }

  #holder(from?: RecordStatement): NodeId | undefined {
    const id = from?.body.nodeId
    return id !== undefined && this.#trustStore.hasReceipt(this.#self, id) ? id : undefined
  }

  /** Asks `from` for the node's credentials after a delay, because they are usually in transit. */
  #askLater(from: RecordStatement, id: NodeId): void {
    const { timers, moment } = this.#runtime
    if (this.#toAsk.size < MAX_PENDING && !this.#toAsk.has(id)) this.#toAsk.set(id, from)
    if (timers.has('credentials')) return
    timers.set('credentials', moment.nowMs + RECEIPT_AFTER_MS, () => {
      for (const [one, knows] of this.#toAsk) {
        if (this.#lacksCredentials(one)) this.#ask(knows, [], shortOf(one))
      }
      this.#toAsk.clear()
    })
  }

  #lacksCredentials(id: NodeId): boolean {
    if (this.#pending.has(id) && this.#trustStore.standing(id) === 'unknown') return true
    return this.#early.certificates(id).some((one) => this.#statementStore.get(one) === undefined)
  }

  /** Removes and returns a pending record once its node is a member. */
  release(id: NodeId): Waiting | undefined {
    const waiting = this.#pending.get(id)
    if (waiting === undefined || !this.isMember(id)) return undefined
    this.#pending.delete(id)
    return waiting
  }

  take(statement: AdmissionStatement, from?: RecordStatement): void {
    this.#take(statement, from)
    this.#takeEarly()
  }

  /** Retries the early receipts of the nodes in #renewed. */
  #takeEarly(): void {
    // Iterate instead of recursing: a chain of acceptances can be as long as the cluster is large.
    if (this.#isTakingEarly) return
    this.#isTakingEarly = true
    for (let id = this.#renewed.pop(); id !== undefined; id = this.#renewed.pop()) {
      for (const { receipt, from } of this.#early.take(id)) this.#take(receipt, from)
    }
    this.#isTakingEarly = false
  }

  #take(statement: AdmissionStatement, from?: RecordStatement): void {
    const isSelfPresented =
      statement.kind === 'certificate' && from?.body.nodeId === statement.body.nodeId
    const added = this.#trustStore.add(statement, isSelfPresented)
    switch (added.kind) {
      case 'known':
        return
      case 'refused':
        return this.#runtime.ignore(added.reason)
      case 'missing':
        if (statement.kind === 'receipt' && this.#isEarly(from)) {
          this.#early.add(statement, from)
          if (added.digests.length > 0) this.#askLater(from, statement.body.nodeId)
          return
        }
        return this.#ask(from, added.digests)
      case 'new':
        break
    }
    for (const dropped of added.dropped) this.#statementStore.remove(dropped)
    if (!this.#statementStore.add(statement)) return
    this.#runtime.emit({ kind: 'keep', statements: [statement] })
    this.#port.isNew(statement, from)
    for (const id of added.affected) this.#affected(id)
  }

  /**
   * Whether to buffer an early receipt from this sender. A member has probably sent the missing
   * credentials too. A non-member presents only its own, and gets no buffer space.
   */
  #isEarly(from?: RecordStatement): from is RecordStatement {
    return from !== undefined && this.isMember(from.body.nodeId)
  }

  #affected(id: NodeId): void {
    this.#renewed.push(id)
    if (this.#trustStore.standing(id) === 'unjudged') this.#judgeLater(id)
    else {
      this.#port.standingChanged(id)
      this.#secondPerhaps(id)
    }
  }

  /**
   * Checks a node's validity period, once. A node that contacted us (`isHere`) normally gets a
   * receipt now. Any other has probably got one from the member that it contacted.
   */
  #judge(id: NodeId, isHere: boolean): boolean {
    if (this.#trustStore.standing(id) !== 'unjudged' || id === this.#self) return false
    const { nowMs, dateS } = this.#runtime.moment
    if (!this.#trustStore.judge(id, dateS, isHere)) return this.#believe(id)
    const isFirst = isHere && this.#trustStore.receipts(id) === 0
    if (isFirst && nowMs >= Math.max(this.#settledMs, this.#quietAtMs(id))) this.#sign(id)
    else this.#signInTurn(id)
    this.#admittedMs = nowMs
    this.#isAdmitted(id)
    return true
  }

  /**
   * Admits a node on another member's word: its certificate may have expired since it joined,
   * or the local clock may be wrong.
   */
  #believe(id: NodeId): boolean {
    const holder = this.#pending.get(id)?.holder
    if (holder === undefined || !this.#trustStore.believe(holder, id, this.dateS)) return false
    this.#isAdmitted(id)
    return true
  }

  #isAdmitted(id: NodeId): void {
    this.#port.standingChanged(id)
    this.#renewed.push(id)
    this.#takeEarly()
  }

  /**
   * Delays the check for a node learned through gossip, because a receipt in transit would make it
   * unnecessary. In a burst receipts come much later, so it checks at once, and the node's record
   * spreads sooner.
   */
  #judgeLater(id: NodeId): void {
    const { timers, prng, moment } = this.#runtime
    const name = `judge ${id}`
    if (timers.has(name)) return
    if (this.#burst.isOn()) return void this.#judge(id, false)
    const atMs = moment.nowMs + RECEIPT_AFTER_MS + prng.below(RECEIPT_AFTER_MS)
    timers.set(name, atMs, () => this.#judge(id, false))
  }

  /** The delay until our turn to sign, by the XOR distance of ids, on which all members agree. */
  #turnMs(id: NodeId): number {
    const point = pointOf(shortOf(id))
    const distance = (other: number): number => (other ^ point) >>> 0
    const own = distance(pointOf(shortOf(this.#self)))
    let turn = 0
    for (const member of this.#memberTable.living()) {
      if (member.id !== id && distance(member.point) < own) turn++
      if (turn === TURNS) break
    }
    const later = turn < TURNS ? 0 : (own / 2 ** 32) * TURNS
    return RECEIPT_AFTER_MS + (turn + later) * this.#oneTurnMs()
  }

  #sign(id: NodeId): void {
    const certificate = this.#trustStore.certificateOf(id)
    if (certificate === undefined || this.#trustStore.receipts(id) >= this.#wanted()) return
    if (!this.#trustStore.hasKey(id)) return this.#runtime.ignore('key')
    const body = {
      nodeId: id,
      certificate: certificate.digest,
      date: this.#runtime.moment.dateS,
      acceptor: this.#self,
    }
    const receipt = makeStatement('receipt', body, this.#signer, this.#runtime.suite)
    this.take(receipt)
  }

  /** Schedules a second receipt, which a node should have in a cluster of four or more. */
  #secondPerhaps(id: NodeId): void {
    const isOne = this.#trustStore.receipts(id) === 1
    if (id !== this.#self && isOne && this.#wanted() > 1) this.#signInTurn(id)
  }

  #signInTurn(id: NodeId): void {
    const { timers, moment } = this.#runtime
    const name = `receipt ${id}`
    if (timers.has(name) || this.#trustStore.hasReceipt(id, this.#self)) return
    const startMs = Math.max(moment.nowMs, this.#settledMs)
    const inTurn = (): void => {
      const { nowMs } = this.#runtime.moment
      const quietMs = Math.min(this.#quietAtMs(id), startMs + MAX_QUIET_WAIT_MS)
      const fromMs = quietMs > startMs ? quietMs + this.#apartMs(id) : startMs
      const atMs = fromMs + this.#turnMs(id)
      if (nowMs < atMs) timers.set(name, atMs, inTurn)
      else if (this.isMember(id)) this.#sign(id)
    }
    inTurn()
  }

  #oneTurnMs(): number {
    return Math.max(MIN_TURN_MS, TURN_PER_MEMBER_MS * this.#memberTable.count())
  }

  /**
   * When the current run of joins counts as over. Until then, other members' receipts may be in
   * transit. First receipts for a seed with limits do not wait, since they decide who exceeds them.
   */
  #quietAtMs(id: NodeId): number {
    const { mostJoins = 0, mostCoordinators = 0 } =
      this.#trustStore.chainOf(id)?.delegation.body ?? {}
    const isBounded = mostJoins + mostCoordinators > 0
    if (isBounded && this.#trustStore.receipts(id) === 0) return Number.NEGATIVE_INFINITY
    if (this.#burst.isOn()) return this.#runtime.moment.nowMs + QUIET_WAIT_MS
    return this.#admittedMs + this.#oneTurnMs()
  }

  /** The node's offset in the signing period. It comes from the id, so all members agree on it. */
  #apartMs(id: NodeId): number {
    const wholeMs = Math.min(INTERVAL_PER_PAIR_MS * this.#memberTable.count() ** 2, MAX_INTERVAL_MS)
    return (wholeMs * pointOf(shortOf(id))) / 2 ** 32
  }

  #wanted(): number {
    return this.#memberTable.count() < TWO_RECEIPTS_FROM ? 1 : 2
  }

  /** Requests statements by digest, or all statements about the subject `short`. */
  #ask(from: RecordStatement | undefined, digests: readonly string[], short?: ShortId): void {
    const member = from === undefined ? undefined : this.#memberTable.get(from.body.nodeId)
    if (member === undefined) return this.#runtime.ignore('not admitted')
    if (short !== undefined) this.#runtime.tell(member, [{ type: 'pull', ids: [short] }])
    if (digests.length > 0)
      this.#runtime.tell(member, [{ type: 'want', digests: digests.slice(0, MAX_DIGESTS) }])
  }
}
