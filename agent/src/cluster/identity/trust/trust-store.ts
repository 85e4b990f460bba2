// The trust store decides which nodes are members. It stores the statements whose signatures chain
// to the root. The same statements give the same answers in any order, except that each node checks
// validity periods by its own clock.
import { keyOf, type NodeId, nodeIdOf } from '../../protocol/encoding/node-id.ts'
import {
  type AdmissionStatement,
  type CertificateStatement,
  type ConfigStatement,
  type ReceiptStatement,
  type RevocationStatement,
} from '../../protocol/statement.ts'
import {
  type Authority,
  type Chain,
  type ChainStatement,
  Chains,
  isValidOn,
  missing,
  type NotAccepted,
  refused,
} from './chains.ts'
import { type Acceptance, NodeCredentials } from './node-credentials.ts'
import { OperatorStatements } from './operator-statements.ts'
import { Receipts } from './receipts.ts'
import { readHeld } from './restore.ts'
import { Revocations } from './revocations.ts'
import { SeedQuota } from './seed-quota.ts'
import { newestDate } from './time-floor.ts'

export type Added =
  /** Stored. The status of the `affected` nodes may have changed, and `dropped` were evicted. */
  | {
      readonly kind: 'new'
      readonly affected: readonly NodeId[]
      readonly dropped: readonly AdmissionStatement[]
    }
  | { readonly kind: 'known' }
  | NotAccepted

/** `unjudged`: the chain is valid, but no trusted member has checked its validity period. */
export type AdmissionStatus = 'unknown' | 'unjudged' | 'admitted' | 'quarantined' | 'revoked'

export interface TrustStoreOptions extends Authority {
  readonly self: NodeId
  /** The statements that this node has on disk. */
  readonly held: readonly AdmissionStatement[]
}

const KNOWN: Added = { kind: 'known' }

export class TrustStore {
  readonly orders: OperatorStatements
  readonly #self: NodeId
  /** All stored statements, by digest. */
  readonly #held = new Map<string, AdmissionStatement>()
  readonly #isKey: (key: Uint8Array) => boolean
  readonly #chains: Chains
  readonly #receipts = new Receipts()
  /** The nodes that each member has accepted. */
  readonly #acceptedBy = new Map<NodeId, Set<NodeId>>()
  readonly #revocations = new Revocations()
  readonly #credentials: NodeCredentials
  readonly #admitted = new Set<NodeId>()
  readonly #counting = new SeedQuota()
  /** Caches each node's status, which is looked up for every datagram. */
  readonly #standings = new Map<NodeId, AdmissionStatus>()
  /** True until our first receipt, whose signer is trusted as a member of the cluster we join. */
  #isJoining = true
  /** True while loading statements from disk, all of which were accepted before. */
  #isReading = true

  constructor(options: TrustStoreOptions) {
    this.#self = options.self
    this.#isKey = (key) => options.isKey(key)
    this.#chains = new Chains(options, {
      // Either a stored receipt names it, or a waiting one that would be accepted with it.
      isNamed: ({ digest, body: { nodeId } }, chain) =>
        this.#receipts.of(nodeId).some(({ body }) => body.certificate === digest) ||
        this.#receipts
          .expected(nodeId, digest)
          .some((receipt) => this.#hasTrustedAcceptor(receipt) && !this.#isVoid(receipt, chain)),
      isTakenBack: (chain) => this.#revocations.isTakenBack(chain),
      isAdmitted: (id) => this.#admitted.has(id),
    })
    this.#credentials = new NodeCredentials(
      this.#self,
      this.#chains,
      this.#receipts,
      this.#revocations,
    )
    this.orders = new OperatorStatements(this.#chains, this.#revocations)
    readHeld(options.held, {
      add: (statement) => this.add(statement).kind,
      admit: (id) => this.standing(id) === 'unjudged' && this.#admit(id, this.chainOf(id)),
    })
    this.#isReading = false
  }

  statements(): Iterable<AdmissionStatement> {
    return this.#held.values()
  }

  holds = ({ digest }: AdmissionStatement): boolean => this.#held.has(digest)

  /** `isSelfPresented`: the statement came from the node that it is about. */
  add(statement: AdmissionStatement, isSelfPresented = false): Added {
    if (this.holds(statement)) return KNOWN
    if (statement.kind === 'receipt') return this.#addReceipt(statement)
    if (statement.kind === 'revocation') return this.#addRevocation(statement)
    return this.#addChain(statement, isSelfPresented)
  }

  standing(id: NodeId): AdmissionStatus {
    const standing = this.#standings.get(id) ?? this.#look(id)
    // Unknown ids are not cached, or a peer could fill memory by inventing them.
    if (standing !== 'unknown') this.#standings.set(id, standing)
    return standing
  }

  /** The number of per-node entries held in addition to the statements. */
  get noted(): number {
    return this.#standings.size + this.#receipts.expecting
  }

  #look(id: NodeId): AdmissionStatus {
    if (this.#isRevoked(id)) return 'revoked'
    if (this.chainOf(id) === undefined) return 'unknown'
    if (!this.#admitted.has(id)) return 'unjudged'
    return this.#isExcess(id) ? 'quarantined' : 'admitted'
  }

  /** Whether the node's certificate and its seed's coordinator limit allow it to coordinate. */
  mayCoordinate(id: NodeId): boolean {
    const chain = this.chainOf(id)
    if (chain === undefined || this.standing(id) !== 'admitted') return false
    const { certificate, delegation } = chain
    if (!certificate.body.mayCoordinate) return false
    const most = delegation.body.mostCoordinators
    return most === 0 || this.#counting.coordinatorPlace(delegation.digest, id) < most
  }

  /**
   * Whether the node's seed or operator is revoked. A node that was accepted earlier remains a
   * member, unless the revocation includes admitted nodes.
   */
  isTakenBack(id: NodeId): boolean {
    const chain = this.chainOf(id)
    const chains = chain === undefined ? this.#chains.of(id) : [chain]
    return chains.some((one) => this.#revocations.isTakenBack(one))
  }

  /** False if the signer was already revoked on the statement's date. */
  counts(statement: RevocationStatement): boolean {
    return this.#revocations.counts(statement)
  }

  /** Roles that a node may have; undefined for all. */
  rolesOf(id: NodeId): readonly string[] | undefined {
    const roles = this.chainOf(id)?.delegation.body.roles ?? []
    return roles.length === 0 ? undefined : roles
  }

  /**
   * Checks the validity period of an `unjudged` node, and returns true if that admits it. `isHere`
   * means that the node contacted us directly, so its key is validated too. Otherwise the member
   * that it contacted has done that.
   */
  judge(id: NodeId, dateS: number, isHere = true): boolean {
    if (this.standing(id) !== 'unjudged') return false
    const chain = this.#credentials.goodOn(id, Math.max(dateS, this.newestDate()))
    if (chain === undefined || (isHere && !this.hasKey(id))) return false
    return this.#admit(id, chain)
  }

  /**
   * Admits an `unjudged` node because `acceptor` lists it as a member, and returns true on success.
   * Only a member that accepted us may vouch. A newcomer has no other way to recognise old members
   * whose seeds have expired. Revoking the acceptor as of `date` or earlier undoes this.
   */
  believe(acceptor: NodeId, id: NodeId, date: number): boolean {
    if (this.standing(id) !== 'unjudged' || !this.hasReceipt(this.#self, acceptor)) return false
    if (!this.#admitted.has(acceptor)) return false
    return this.#admit(id, this.chainOf(id), { acceptor, date })
  }

  #admit(id: NodeId, chain: Chain | undefined, word?: Acceptance): boolean {
    const isTrusted = this.#credentials.trust(id, chain, word)
    if (isTrusted) this.#spread(id)
    return isTrusted
  }

  /** A lower bound on the current time, in seconds since 1970. */
  newestDate(): number {
    return newestDate(this.#chains, this.#revocations, this.#counting)
  }

  /** The number of valid receipts for a node. */
  receipts(id: NodeId): number {
    return this.#receipts.of(id).filter((receipt) => this.#counts(receipt)).length
  }

  /** Whether the node's key passes the strict validation that a receipt requires. */
  hasKey(id: NodeId): boolean {
    return this.#isKey(keyOf(id))
  }

  hasReceipt(id: NodeId, acceptor: NodeId): boolean {
    return this.#receipts.has(id, acceptor)
  }

  certificateOf(id: NodeId): CertificateStatement | undefined {
    return this.chainOf(id)?.certificate
  }

  /** The node's effective, unrevoked chain. */
  chainOf(id: NodeId): Chain | undefined {
    return this.#credentials.of(id)
  }

  /** A node's credentials: certificate, delegation, operator and receipts. */
  statementsOf(id: NodeId): readonly AdmissionStatement[] {
    const chain = this.chainOf(id)
    if (chain === undefined) return []
    return [chain.certificate, chain.delegation, chain.operator, ...this.#receipts.of(id)]
  }

  #addChain(statement: ChainStatement | ConfigStatement, isSelfPresented: boolean): Added {
    const isOrder = statement.kind === 'config'
    const verdict = isOrder
      ? this.orders.add(statement)
      : this.#chains.add(statement, isSelfPresented)
    if (verdict.kind !== 'new') return verdict
    if (statement.kind !== 'certificate') return this.#taken(statement, [], verdict.dropped)
    const { nodeId } = statement.body
    if (nodeId === this.#self) this.#credentials.trust(nodeId, this.chainOf(nodeId))
    const admitted = this.#spread(nodeId)
    const others = verdict.dropped.flatMap(({ body }) => ('nodeId' in body ? body.nodeId : []))
    // Recount, because the new certificate may replace the node's effective one.
    const affected = [nodeId, ...others, ...admitted, ...this.#count(nodeId)]
    return this.#taken(statement, affected, verdict.dropped)
  }

  #addReceipt(statement: ReceiptStatement): Added {
    const { nodeId, acceptor, certificate: digest } = statement.body
    const chain = this.#chains.chain(nodeId, digest)
    // Nobody vouches for itself.
    if (acceptor === nodeId || this.#credentials.isLate(statement.body)) return refused('rights')
    if (chain !== undefined && this.#isVoid(statement, chain)) return refused('rights')
    if (!this.#receipts.mayKeep(statement)) return refused('bound')
    const lacking = chain === undefined ? [digest] : []
    // The acceptor's credentials may still be in transit.
    if (!this.#hasTrustedAcceptor(statement)) return missing(...lacking)
    if (!this.#receipts.isExpected(statement) && !this.#chains.isBy(statement, keyOf(acceptor))) {
      return refused('signature')
    }
    if (chain === undefined) {
      this.#receipts.expect(statement)
      return missing(...lacking)
    }
    const displaced = this.#receipts.keep(statement)
    if (nodeId === this.#self) this.#isJoining = false
    const dropped = [...displaced, ...this.#chains.trim(nodeId)]
    const affected = [...this.#noteAcceptor(acceptor, nodeId), ...this.#spread(nodeId)]
    return this.#taken(statement, [nodeId, ...affected, ...this.#count(nodeId)], dropped)
  }

  /** Whether the acceptor is a member, or is a certified node that accepts us as we join. */
  #hasTrustedAcceptor({ body: { nodeId, acceptor } }: ReceiptStatement): boolean {
    if (this.#admitted.has(acceptor)) return true
    const isWelcome = nodeId === this.#self && (this.#isJoining || this.#isReading)
    return isWelcome && this.chainOf(acceptor) !== undefined
  }

  #addRevocation(statement: RevocationStatement): Added {
    const { signer, target } = statement.body
    const isByRoot = this.#chains.isRoot(signer)
    if (!isByRoot && !this.#chains.isOperator(signer)) return missing()
    // An operator may revoke nodes and seeds. Only the root may revoke an operator.
    if (target.kind === 'operator' && !isByRoot) return refused('rights')
    if (!this.#chains.isBy(statement, signer)) return refused('signature')
    if (!this.#revocations.add(statement, isByRoot)) return refused('bound')
    const before = [...this.#chains.nodes()].map((id) => [id, this.standing(id)] as const)
    const dropped = [...this.#recompute(), ...this.orders.recompute()]
    this.#standings.clear()
    const affected = before.filter(([id, was]) => this.#isRevoked(id) || was !== this.standing(id))
    const own = target.kind === 'node' ? [nodeIdOf(target.key)] : []
    return this.#taken(statement, [...own, ...affected.map(([id]) => id)], dropped)
  }

  #taken(
    statement: AdmissionStatement,
    affected: readonly NodeId[],
    dropped: readonly AdmissionStatement[] = [],
  ): Added {
    for (const one of dropped) this.#held.delete(one.digest)
    this.#held.set(statement.digest, statement)
    for (const id of affected) this.#standings.delete(id)
    return { kind: 'new', affected: [...new Set(affected)], dropped }
  }

  #isRevoked(id: NodeId): boolean {
    if (this.#revocations.has('node', keyOf(id))) return true
    return this.#chains.of(id).length > 0 && this.#credentials.good(id).length === 0
  }

  /**
   * Admits `start` if it qualifies, and transitively the nodes that it accepted. Returns them, and
   * the nodes that may have crossed a seed's join limit as a result.
   */
  #spread(start: NodeId): NodeId[] {
    const affected: NodeId[] = []
    const waiting = [start]
    for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
      if (this.#admitted.has(id) || !this.#qualifies(id)) continue
      this.#admitted.add(id)
      this.#standings.delete(id)
      affected.push(id, ...this.#count(id))
      waiting.push(...(this.#acceptedBy.get(id) ?? []))
    }
    return affected
  }

  /** True also for a node revoked since, so that the nodes it accepted earlier stay members. */
  #qualifies(id: NodeId): boolean {
    if (this.chainOf(id) === undefined) return false
    if (this.#credentials.isJudged(id)) return true
    const receipts = this.#receipts.of(id)
    // A node that accepted us is a member of the cluster that we joined.
    return receipts.some((receipt) => this.#counts(receipt)) || this.hasReceipt(this.#self, id)
  }

  /** A receipt is valid if a member signed it before being revoked, and its chain is valid. */
  #counts(receipt: ReceiptStatement): boolean {
    const { nodeId, acceptor, certificate: digest } = receipt.body
    if (!this.#admitted.has(acceptor) || this.#credentials.isLate(receipt.body)) return false
    const chain = this.#chains.chain(nodeId, digest)
    return chain !== undefined && !this.#isVoid(receipt, chain)
  }

  /**
   * Whether the receipt's chain is revoked, or was not valid on the receipt's date. The latter
   * means that the acceptor's clock is wrong, so its date check is worthless.
   */
  #isVoid({ body: { date } }: ReceiptStatement, chain: Chain): boolean {
    return this.#revocations.takes(chain) || !isValidOn(chain, date)
  }

  #noteAcceptor(acceptor: NodeId, nodeId: NodeId): NodeId[] {
    const accepted = this.#acceptedBy.get(acceptor)
    if (accepted === undefined) this.#acceptedBy.set(acceptor, new Set([nodeId]))
    else accepted.add(nodeId)
    return nodeId === this.#self ? this.#spread(acceptor) : []
  }

  /**
   * Recomputes membership from scratch, because other nodes may have depended on a revoked key.
   * Drops and returns the receipts that became invalid and the certificates that only they named,
   * which a member receiving them now would reject too.
   */
  #recompute(): AdmissionStatement[] {
    const dropped: AdmissionStatement[] = []
    for (let before = -1; dropped.length > before;) {
      before = dropped.length
      this.#admitted.clear()
      for (const id of this.#credentials.judged()) this.#spread(id)
      for (const id of this.#chains.nodes()) this.#spread(id)
      dropped.push(...this.#receipts.drop((receipt) => this.#counts(receipt)))
    }
    this.#counting.forgetDates()
    for (const id of this.#chains.nodes()) {
      dropped.push(...this.#chains.trim(id))
      this.#count(id)
    }
    return dropped
  }

  /** Updates the seed quota. Returns the nodes that may have crossed a join limit. */
  #count(id: NodeId): readonly NodeId[] {
    const moved = this.#counting.set(id, this.chainOf(id), this.#receipts.of(id))
    for (const one of [id, ...moved]) this.#standings.delete(one)
    return moved
  }

  #isExcess(id: NodeId): boolean {
    const delegation = this.chainOf(id)?.delegation
    const most = delegation?.body.mostJoins ?? 0
    if (delegation === undefined || most === 0) return false
    return this.#counting.place(delegation.digest, id) >= most
  }
}
