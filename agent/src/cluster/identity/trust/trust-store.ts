// The book of admission: what a cluster's papers say about who is a member. It takes statements in
// any order, keeps those whose signatures chain to the root, and answers for each node. The same
// statements give the same answers, whatever their order; only whose dates we have judged is our
// own. Not here: keys on disk (cluster/identity/files/node-store.ts), and who is told (gossip/).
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
  isGoodOn,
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
  /** Taken and held; the standing of these nodes may be another, and these are held no more. */
  | {
      readonly kind: 'new'
      readonly affected: readonly NodeId[]
      readonly dropped: readonly AdmissionStatement[]
    }
  | { readonly kind: 'known' }
  | NotAccepted

/** `unjudged`: the papers are good, and nobody who counts has looked at their dates. */
export type Standing = 'unknown' | 'unjudged' | 'admitted' | 'quarantined' | 'revoked'

export interface TrustStoreOptions extends Authority {
  readonly self: NodeId
  /** What this node has held before, from its own disk. */
  readonly held: readonly AdmissionStatement[]
}

const KNOWN: Added = { kind: 'known' }

export class TrustStore {
  readonly orders: OperatorStatements
  readonly #self: NodeId
  /** By digest, all that is held. */
  readonly #held = new Map<string, AdmissionStatement>()
  readonly #isKey: (key: Uint8Array) => boolean
  readonly #chains: Chains
  readonly #receipts = new Receipts()
  /** Whom each member has accepted. */
  readonly #acceptedBy = new Map<NodeId, Set<NodeId>>()
  readonly #revocations = new Revocations()
  readonly #papers: NodeCredentials
  readonly #admitted = new Set<NodeId>()
  readonly #counting = new SeedQuota()
  /** Answers since the last change: they are asked for with every datagram. */
  readonly #standings = new Map<NodeId, Standing>()
  /** Nobody has accepted us yet, so whoever does is one of those we came to. */
  #isJoining = true
  /** What is read from our own disk was taken before. */
  #isReading = true

  constructor(options: TrustStoreOptions) {
    this.#self = options.self
    this.#isKey = (key) => options.isKey(key)
    this.#chains = new Chains(options, {
      // By a receipt that is held, or by one that waits for it and would be taken with it.
      isNamed: ({ digest, body: { nodeId } }, chain) =>
        this.#receipts.of(nodeId).some(({ body }) => body.certificate === digest) ||
        this.#receipts
          .expected(nodeId, digest)
          .some((receipt) => this.#isHeeded(receipt) && !this.#isForNothing(receipt, chain)),
      isTakenBack: (chain) => this.#revocations.isTakenBack(chain),
      isAdmitted: (id) => this.#admitted.has(id),
    })
    this.#papers = new NodeCredentials(this.#self, this.#chains, this.#receipts, this.#revocations)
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

  /** `isBrought`: by the node that it is about. */
  add(statement: AdmissionStatement, isBrought = false): Added {
    if (this.holds(statement)) return KNOWN
    if (statement.kind === 'receipt') return this.#addReceipt(statement)
    if (statement.kind === 'revocation') return this.#addRevocation(statement)
    return this.#addChain(statement, isBrought)
  }

  standing(id: NodeId): Standing {
    const standing = this.#standings.get(id) ?? this.#look(id)
    // Whoever names ids that nobody has is to fill no memory.
    if (standing !== 'unknown') this.#standings.set(id, standing)
    return standing
  }

  /** Nodes of which something is kept besides statements. */
  get noted(): number {
    return this.#standings.size + this.#receipts.expecting
  }

  #look(id: NodeId): Standing {
    if (this.#isRevoked(id)) return 'revoked'
    if (this.chainOf(id) === undefined) return 'unknown'
    if (!this.#admitted.has(id)) return 'unjudged'
    return this.#isExcess(id) ? 'quarantined' : 'admitted'
  }

  /**
   * Whether a coordinator may be made of it: by its certificate, and within the bound of its seed.
   */
  mayCoordinate(id: NodeId): boolean {
    const chain = this.chainOf(id)
    if (chain === undefined || this.standing(id) !== 'admitted') return false
    const { certificate, delegation } = chain
    if (!certificate.body.mayCoordinate) return false
    const most = delegation.body.mostCoordinators
    return most === 0 || this.#counting.coordinatorPlace(delegation.digest, id) < most
  }

  /**
   * What a node was let in by was taken back, a seed or an operator. It stays one if it was
   * accepted before and is not taken along.
   */
  isTakenBack(id: NodeId): boolean {
    const chain = this.chainOf(id)
    const chains = chain === undefined ? this.#chains.of(id) : [chain]
    return chains.some((one) => this.#revocations.isTakenBack(one))
  }

  /** False where its signer was taken back from an earlier date on. */
  counts(statement: RevocationStatement): boolean {
    return this.#revocations.counts(statement)
  }

  /** Roles that a node may have; undefined for all. */
  rolesOf(id: NodeId): readonly string[] | undefined {
    const roles = this.chainOf(id)?.delegation.body.roles ?? []
    return roles.length === 0 ? undefined : roles
  }

  /**
   * Looks at the dates of an unjudged node, once; true when it is admitted by us from now on. Who
   * comes to us has its key looked at too; of who is only heard of, whoever it came to has done so.
   */
  judge(id: NodeId, dateS: number, isHere = true): boolean {
    if (this.standing(id) !== 'unjudged') return false
    const chain = this.#papers.goodOn(id, Math.max(dateS, this.newestDate()))
    if (chain === undefined || (isHere && !this.hasKey(id))) return false
    return this.#admit(id, chain)
  }

  /**
   * Takes the word of a member that it holds an unjudged node as one; true when it is admitted by
   * that. Only of who has accepted us: where the seeds of old members are over a newcomer could
   * tell them from nobody else. It counts until that member is taken back from `date` on or before.
   */
  believe(acceptor: NodeId, id: NodeId, date: number): boolean {
    if (this.standing(id) !== 'unjudged' || !this.hasReceipt(this.#self, acceptor)) return false
    if (!this.#admitted.has(acceptor)) return false
    return this.#admit(id, this.chainOf(id), { acceptor, date })
  }

  #admit(id: NodeId, chain: Chain | undefined, word?: Acceptance): boolean {
    const isTrusted = this.#papers.trust(id, chain, word)
    if (isTrusted) this.#spread(id)
    return isTrusted
  }

  /** Seconds since 1970 that have passed for sure. */
  newestDate(): number {
    return newestDate(this.#chains, this.#revocations, this.#counting)
  }

  /** Receipts of members for a node. */
  receipts(id: NodeId): number {
    return this.#receipts.of(id).filter((receipt) => this.#counts(receipt)).length
  }

  /** A key that a receipt may be given to. */
  hasKey(id: NodeId): boolean {
    return this.#isKey(keyOf(id))
  }

  /** This acceptor's receipt for a node is held. */
  hasReceipt(id: NodeId, acceptor: NodeId): boolean {
    return this.#receipts.has(id, acceptor)
  }

  certificateOf(id: NodeId): CertificateStatement | undefined {
    return this.chainOf(id)?.certificate
  }

  /** The chain by which a node is a member, of those that are not revoked. */
  chainOf(id: NodeId): Chain | undefined {
    return this.#papers.of(id)
  }

  /** Certificate, delegation, operator and receipts: what shows that a node is a member. */
  statementsOf(id: NodeId): readonly AdmissionStatement[] {
    const chain = this.chainOf(id)
    if (chain === undefined) return []
    return [chain.certificate, chain.delegation, chain.operator, ...this.#receipts.of(id)]
  }

  #addChain(statement: ChainStatement | ConfigStatement, isBrought: boolean): Added {
    const isOrder = statement.kind === 'config'
    const verdict = isOrder ? this.orders.add(statement) : this.#chains.add(statement, isBrought)
    if (verdict.kind !== 'new') return verdict
    if (statement.kind !== 'certificate') return this.#taken(statement, [], verdict.dropped)
    const { nodeId } = statement.body
    if (nodeId === this.#self) this.#papers.trust(nodeId, this.chainOf(nodeId))
    const admitted = this.#spread(nodeId)
    const others = verdict.dropped.flatMap(({ body }) => ('nodeId' in body ? body.nodeId : []))
    // It may be preferred to the one by which the node was counted so far.
    const affected = [nodeId, ...others, ...admitted, ...this.#count(nodeId)]
    return this.#taken(statement, affected, verdict.dropped)
  }

  #addReceipt(statement: ReceiptStatement): Added {
    const { nodeId, acceptor, certificate: digest } = statement.body
    const chain = this.#chains.chain(nodeId, digest)
    // Nobody vouches for itself.
    if (acceptor === nodeId || this.#papers.isLate(statement.body)) return refused('rights')
    if (chain !== undefined && this.#isForNothing(statement, chain)) return refused('rights')
    if (!this.#receipts.mayKeep(statement)) return refused('bound')
    const lacking = chain === undefined ? [digest] : []
    // Its own papers may be on their way.
    if (!this.#isHeeded(statement)) return missing(...lacking)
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

  /** By a member, or by one of those that we came to. */
  #isHeeded({ body: { nodeId, acceptor } }: ReceiptStatement): boolean {
    if (this.#admitted.has(acceptor)) return true
    const isWelcome = nodeId === this.#self && (this.#isJoining || this.#isReading)
    return isWelcome && this.chainOf(acceptor) !== undefined
  }

  #addRevocation(statement: RevocationStatement): Added {
    const { signer, target } = statement.body
    const isByRoot = this.#chains.isRoot(signer)
    if (!isByRoot && !this.#chains.isOperator(signer)) return missing()
    // An operator takes back nodes and seeds; another operator only the root.
    if (target.kind === 'operator' && !isByRoot) return refused('rights')
    if (!this.#chains.isBy(statement, signer)) return refused('signature')
    if (!this.#revocations.add(statement, isByRoot)) return refused('bound')
    const before = [...this.#chains.nodes()].map((id) => [id, this.standing(id)] as const)
    const dropped = [...this.#reckon(), ...this.orders.reckon()]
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
    return this.#chains.of(id).length > 0 && this.#papers.good(id).length === 0
  }

  /**
   * Admits whoever may be, and those whom they accepted, and so on; gives them, and who has a place
   * within the bound of its seed by it or none any more.
   */
  #spread(start: NodeId): NodeId[] {
    const affected: NodeId[] = []
    const waiting = [start]
    for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
      if (this.#admitted.has(id) || !this.#mayBe(id)) continue
      this.#admitted.add(id)
      this.#standings.delete(id)
      affected.push(id, ...this.#count(id))
      waiting.push(...(this.#acceptedBy.get(id) ?? []))
    }
    return affected
  }

  /** Also of who was revoked since: whom it had accepted before stays. */
  #mayBe(id: NodeId): boolean {
    if (this.chainOf(id) === undefined) return false
    if (this.#papers.isJudged(id)) return true
    const receipts = this.#receipts.of(id)
    // Whoever has accepted us is one of those we came to.
    return receipts.some((receipt) => this.#counts(receipt)) || this.hasReceipt(this.#self, id)
  }

  /** By a member, not after it was revoked, and for papers that are good. */
  #counts(receipt: ReceiptStatement): boolean {
    const { nodeId, acceptor, certificate: digest } = receipt.body
    if (!this.#admitted.has(acceptor) || this.#papers.isLate(receipt.body)) return false
    const chain = this.#chains.chain(nodeId, digest)
    return chain !== undefined && !this.#isForNothing(receipt, chain)
  }

  /**
   * The papers that it accepts were taken back, or were not good on its date: the acceptor's clock
   * is wrong, and what it says of dates is nothing.
   */
  #isForNothing({ body: { date } }: ReceiptStatement, chain: Chain): boolean {
    return this.#revocations.takes(chain) || !isGoodOn(chain, date)
  }

  #noteAcceptor(acceptor: NodeId, nodeId: NodeId): NodeId[] {
    const accepted = this.#acceptedBy.get(acceptor)
    if (accepted === undefined) this.#acceptedBy.set(acceptor, new Set([nodeId]))
    else accepted.add(nodeId)
    return nodeId === this.#self ? this.#spread(acceptor) : []
  }

  /**
   * From the beginning, as what was taken back may have carried others. Gives the receipts that
   * count no more, and the certificates that only they have named: who hears them only now does not
   * take them either.
   */
  #reckon(): AdmissionStatement[] {
    const dropped: AdmissionStatement[] = []
    for (let before = -1; dropped.length > before; ) {
      before = dropped.length
      this.#admitted.clear()
      for (const id of this.#papers.judged()) this.#spread(id)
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

  /** Gives who may have a place within the bound of its seed now, or none any more. */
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
