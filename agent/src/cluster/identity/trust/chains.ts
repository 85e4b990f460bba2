// Certificate chains from the cluster's root key to a node: root rotations, operators, delegations
// and node certificates. A link is stored only if its issuer's signature is valid.

import type { Suite } from '../../protocol/crypto/suite.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import {
  type CertificateStatement,
  type DelegationStatement,
  isCountersigned,
  isSignedBy,
  type OperatorStatement,
  type RotationStatement,
  type Statement,
} from '../../protocol/statement.ts'
import { byDigest, Certificates } from './certificates.ts'

export interface Authority {
  readonly clusterId: Uint8Array
  readonly suite: Suite
  /**
   * Strict key validation, as in cluster/identity/keys.ts. It costs as much as ten signature
   * checks, so it runs after the signature is verified. A node's key is validated only by the
   * members that accept the node.
   */
  isKey(key: Uint8Array): boolean
}

export interface Chain {
  readonly certificate: CertificateStatement
  readonly delegation: DelegationStatement
  readonly operator: OperatorStatement
}

export type Refusal = 'signature' | 'rights' | 'key' | 'bound'

/** `missing`: it depends on other statements, given by digest if known. `refused` is final. */
export type NotAccepted =
  | { readonly kind: 'missing'; readonly digests: readonly string[] }
  | { readonly kind: 'refused'; readonly reason: Refusal }

/** `dropped` lists the statements that the new one evicted. */
export type Verdict =
  { readonly kind: 'new'; readonly dropped: readonly ChainStatement[] } | NotAccepted

/** Trust store state that decides which chains are preferred. Empty when verifying a file. */
export interface TrustContext {
  isNamed(certificate: CertificateStatement, chain: Chain): boolean
  isTakenBack(chain: Omit<Chain, 'certificate'>): boolean
  isAdmitted(id: NodeId): boolean
}

const NOBODY: TrustContext = {
  isNamed: () => false,
  isTakenBack: () => false,
  isAdmitted: () => false,
}

export type ChainStatement =
  OperatorStatement | DelegationStatement | CertificateStatement | RotationStatement

const NEW: Verdict = { kind: 'new', dropped: [] }
/** Needs no eviction: only the root key can fill this, and a stolen root key is fatal anyway. */
const MAX_OPERATORS = 256
/**
 * Per operator key, so that a stolen key leaves room for the others. At the limit, a delegation
 * needed for a certificate that a node presented evicts the oldest one that admitted no member. A
 * flood of bogus delegations therefore locks no legitimate node out.
 */
const MAX_DELEGATIONS = 1024
/** Limit on missing delegations to track: more than the handshakes that wait for one at a time. */
const MAX_MISSING = 64
export const MAX_ROTATIONS = 64

export class Chains {
  readonly #authority: Authority
  /** Root keys in the order of their rotations; the first is the cluster id. */
  readonly #roots: Uint8Array[]
  readonly #operators = new Map<string, OperatorStatement>()
  readonly #delegations = new Map<string, DelegationStatement>()
  readonly #certificates: Certificates
  #latestNotBefore = 0
  /** The number of stored delegations per operator key. */
  readonly #made = new Map<string, number>()
  /** Digests of the missing delegations of certificates that their own nodes presented. */
  readonly #missingDelegations = new Set<string>()
  readonly #others: TrustContext

  constructor(authority: Authority, others = NOBODY) {
    this.#authority = authority
    this.#others = others
    this.#roots = [authority.clusterId]
    this.#certificates = new Certificates({
      isNamed: (certificate) => {
        const chain = this.by(certificate)
        return chain !== undefined && others.isNamed(certificate, chain)
      },
      endOf: (digest) => {
        const delegation = this.#delegations.get(digest)
        const operator = this.#operators.get(delegation?.body.operator ?? '')
        if (delegation === undefined || operator === undefined) return 0
        if (others.isTakenBack({ delegation, operator })) return 0
        return Math.min(delegation.body.notAfter, operator.body.notAfter)
      },
      isAdmitted: (id) => others.isAdmitted(id),
    })
  }

  /** `isSelfPresented`: the statement is a certificate presented by its own node. */
  add(statement: ChainStatement, isSelfPresented = false): Verdict {
    switch (statement.kind) {
      case 'operator':
        return this.#addOperator(statement)
      case 'delegation':
        return this.#addDelegation(statement)
      case 'certificate':
        return this.#addCertificate(statement, isSelfPresented)
      case 'rotation':
        return this.#addRotation(statement)
    }
  }

  /** A node's chains, sorted by digest so that all members prefer the same one. */
  of(id: NodeId): Chain[] {
    const certificates = this.#certificates.of(id).toSorted(byDigest)
    return certificates.flatMap((certificate) => this.by(certificate) ?? [])
  }

  /** The chain of a certificate, which need not be stored itself. */
  by(certificate: CertificateStatement): Chain | undefined {
    const delegation = this.#delegations.get(certificate.body.delegation)
    const operator = this.#operators.get(delegation?.body.operator ?? '')
    if (delegation === undefined || operator === undefined) return undefined
    return { certificate, delegation, operator }
  }

  /** The chain of the certificate of this digest. */
  chain(id: NodeId, digest: string): Chain | undefined {
    const certificate = this.#certificates.get(id, digest)
    return certificate === undefined ? undefined : this.by(certificate)
  }

  /** Chooses again which of a node's certificates to store, and returns the evicted ones. */
  trim(id: NodeId): CertificateStatement[] {
    return this.#certificates.trim(id)
  }

  nodes(): Iterable<NodeId> {
    return this.#certificates.nodes()
  }

  isRoot(key: Uint8Array): boolean {
    return this.#roots.some((root) => isSame(root, key))
  }

  isOperator(key: Uint8Array): boolean {
    return [...this.#operators.values()].some(({ body }) => isSame(body.operatorKey, key))
  }

  /** Whether the key has an operator certificate valid on `date` (seconds since 1970). */
  isOperatorOn(key: Uint8Array, date: number): boolean {
    return [...this.#operators.values()].some(
      ({ body }) =>
        isSame(body.operatorKey, key) && date >= body.notBefore && date <= body.notAfter,
    )
  }

  /** The latest expiry of the key's operator certificates, or 0 if it has none. */
  operatorEnd(key: Uint8Array): number {
    const own = [...this.#operators.values()].filter(({ body }) => isSame(body.operatorKey, key))
    return Math.max(0, ...own.map(({ body }) => body.notAfter))
  }

  /** The latest `notBefore` of all operators and delegations. */
  get latestNotBefore(): number {
    return this.#latestNotBefore
  }

  isBy(statement: Pick<Statement, 'bytes'>, key: Uint8Array): boolean {
    return isSignedBy(statement, key, this.#authority.clusterId, this.#authority.suite)
  }

  #addOperator(statement: OperatorStatement): Verdict {
    if (this.#operators.size >= MAX_OPERATORS) return refused('bound')
    if (!this.#roots.some((root) => this.isBy(statement, root))) return refused('signature')
    if (!this.#authority.isKey(statement.body.operatorKey)) return refused('key')
    this.#operators.set(statement.digest, statement)
    this.#latestNotBefore = Math.max(this.#latestNotBefore, statement.body.notBefore)
    return NEW
  }

  #addDelegation(statement: DelegationStatement): Verdict {
    const { admissionKey, operator: digest } = statement.body
    const operator = this.#operators.get(digest)
    if (operator === undefined) return missing(digest)
    const maker = Buffer.from(operator.body.operatorKey).toString('hex')
    const isFull = this.#madeBy(maker) >= MAX_DELEGATIONS
    const idle =
      isFull && this.#missingDelegations.has(statement.digest)
        ? this.#oldestUnused(operator)
        : undefined
    if (isFull && idle === undefined) return refused('bound')
    if (!this.isBy(statement, operator.body.operatorKey)) return refused('signature')
    if (!this.#authority.isKey(admissionKey)) return refused('key')
    this.#missingDelegations.delete(statement.digest)
    this.#delegations.set(statement.digest, statement)
    this.#latestNotBefore = Math.max(this.#latestNotBefore, statement.body.notBefore)
    if (idle === undefined) {
      this.#made.set(maker, this.#madeBy(maker) + 1)
      return NEW
    }
    this.#delegations.delete(idle.digest)
    return { kind: 'new', dropped: [idle] }
  }

  /** The operator key's oldest delegation that has admitted no member. */
  #oldestUnused({ body: { operatorKey } }: OperatorStatement): DelegationStatement | undefined {
    const used = new Set<string>()
    for (const id of this.nodes()) {
      if (!this.#others.isAdmitted(id)) continue
      for (const { body } of this.#certificates.of(id)) used.add(body.delegation)
    }
    return [...this.#delegations.values()].find(({ digest, body }) => {
      const maker = this.#operators.get(body.operator)?.body.operatorKey
      return !used.has(digest) && maker !== undefined && isSame(maker, operatorKey)
    })
  }

  #lack(digest: string): void {
    this.#missingDelegations.add(digest)
    const [oldest] = this.#missingDelegations
    if (this.#missingDelegations.size > MAX_MISSING && oldest !== undefined)
      this.#missingDelegations.delete(oldest)
  }

  #addCertificate(statement: CertificateStatement, isSelfPresented: boolean): Verdict {
    const { delegation: digest, mayCoordinate } = statement.body
    const delegation = this.#delegations.get(digest)
    if (delegation === undefined) {
      if (isSelfPresented) this.#lack(digest)
      return missing(digest)
    }
    if (mayCoordinate && !delegation.body.mayCoordinate) return refused('rights')
    if (!this.#certificates.mayKeep(statement, isSelfPresented)) return refused('bound')
    if (!this.isBy(statement, delegation.body.admissionKey)) return refused('signature')
    return { kind: 'new', dropped: this.#certificates.keep(statement) }
  }

  #madeBy(maker: string): number {
    return this.#made.get(maker) ?? 0
  }

  #addRotation(statement: RotationStatement): Verdict {
    const { rootKey, number } = statement.body
    const before = this.#roots[number - 1]
    if (number > MAX_ROTATIONS || this.#roots[number] !== undefined) return refused('bound')
    if (before === undefined) return missing()
    const { clusterId, suite } = this.#authority
    if (!this.isBy(statement, before)) return refused('signature')
    if (!this.#authority.isKey(rootKey)) return refused('key')
    if (!isCountersigned(statement, clusterId, suite)) return refused('signature')
    this.#roots[number] = rootKey
    return NEW
  }
}

/** Whether both the delegation and its operator are valid on `date` (seconds since 1970). */
export function isValidOn({ delegation, operator }: Chain, date: number): boolean {
  return [delegation, operator].every(({ body }) => date >= body.notBefore && date <= body.notAfter)
}

export function refused(reason: Refusal): NotAccepted {
  return { kind: 'refused', reason }
}

/** The statement may be accepted once its dependencies arrive. No digests: they are unknown. */
export function missing(...digests: string[]): NotAccepted {
  return { kind: 'missing', digests }
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0
}
