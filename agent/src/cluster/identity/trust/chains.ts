// Chains from the root key of a cluster to a node: rotations of the root, operators, delegations
// and certificates, each kept only if who had to sign it did. Not here: dates, receipts and what
// was taken back (trust-store.ts).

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
   * Public keys that may stand in papers; strict as cluster/identity/keys.ts is. It takes as long
   * as ten signatures, so it is asked of papers that are signed well; and the key of a node is
   * looked at by whoever accepts it, and not by all who hear of it.
   */
  isKey(key: Uint8Array): boolean
}

export interface Chain {
  readonly certificate: CertificateStatement
  readonly delegation: DelegationStatement
  readonly operator: OperatorStatement
}

export type Refusal = 'signature' | 'rights' | 'key' | 'bound'

/** Why a statement was not taken: others must come first, of these digests if any; or never. */
export type NotAccepted =
  | { readonly kind: 'missing'; readonly digests: readonly string[] }
  | { readonly kind: 'refused'; readonly reason: Refusal }

/** Taken, and what is held no more in its place. */
export type Verdict =
  | { readonly kind: 'new'; readonly dropped: readonly ChainStatement[] }
  | NotAccepted

/** What others know of chains, by which some are preferred; nothing, where a file is looked at. */
export interface Others {
  isNamed(certificate: CertificateStatement, chain: Chain): boolean
  isTakenBack(chain: Omit<Chain, 'certificate'>): boolean
  isAdmitted(id: NodeId): boolean
}

const NOBODY: Others = {
  isNamed: () => false,
  isTakenBack: () => false,
  isAdmitted: () => false,
}

export type ChainStatement =
  | OperatorStatement
  | DelegationStatement
  | CertificateStatement
  | RotationStatement

const NEW: Verdict = { kind: 'new', dropped: [] }
/** Only who has a root key fills this up, and he can do worse: a cluster ends with its root. */
const OPERATORS_MOST = 256
/**
 * Of one operator key, so that a stolen one leaves room for the others. Beyond it one is let in
 * that a node lacks here whose certificate it brings, in the place of the oldest by which nobody is
 * a member: so many false ones keep nobody out that came by a true one.
 */
const DELEGATIONS_MOST = 1024
/** Delegations that nodes lack: more than say hello before they send theirs. */
const LACKED_MOST = 64
export const ROTATIONS_MOST = 64

export class Chains {
  readonly #authority: Authority
  /** Root keys in the order of their rotations; the first is the cluster id. */
  readonly #roots: Uint8Array[]
  readonly #operators = new Map<string, OperatorStatement>()
  readonly #delegations = new Map<string, DelegationStatement>()
  readonly #certificates: Certificates
  #newestBeginning = 0
  /** How many delegations of each operator key are held. */
  readonly #made = new Map<string, number>()
  /** Digests of delegations that nodes lack here for the certificates that they bring. */
  readonly #lacked = new Set<string>()
  readonly #others: Others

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

  /** `isBrought`: a certificate by the node that it is for. */
  add(statement: ChainStatement, isBrought = false): Verdict {
    switch (statement.kind) {
      case 'operator':
        return this.#addOperator(statement)
      case 'delegation':
        return this.#addDelegation(statement)
      case 'certificate':
        return this.#addCertificate(statement, isBrought)
      case 'rotation':
        return this.#addRotation(statement)
    }
  }

  /** Chains of a node, the lowest digest first, so that all prefer the same. */
  of(id: NodeId): Chain[] {
    const certificates = this.#certificates.of(id).toSorted(byDigest)
    return certificates.flatMap((certificate) => this.by(certificate) ?? [])
  }

  /** The chain of a certificate, held or not. */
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

  /** Others of its certificates may be named than before; gives those that are held no more. */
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

  /** By a paper that holds this date, in seconds since 1970. */
  isOperatorOn(key: Uint8Array, date: number): boolean {
    return [...this.#operators.values()].some(
      ({ body }) =>
        isSame(body.operatorKey, key) && date >= body.notBefore && date <= body.notAfter,
    )
  }

  /** Until when the newest paper of an operator's key is good; 0 for other keys. */
  operatorEnd(key: Uint8Array): number {
    const own = [...this.#operators.values()].filter(({ body }) => isSame(body.operatorKey, key))
    return Math.max(0, ...own.map(({ body }) => body.notAfter))
  }

  /** When the newest of the operators and delegations begins. */
  get newestBeginning(): number {
    return this.#newestBeginning
  }

  isBy(statement: Pick<Statement, 'bytes'>, key: Uint8Array): boolean {
    return isSignedBy(statement, key, this.#authority.clusterId, this.#authority.suite)
  }

  #addOperator(statement: OperatorStatement): Verdict {
    if (this.#operators.size >= OPERATORS_MOST) return refused('bound')
    if (!this.#roots.some((root) => this.isBy(statement, root))) return refused('signature')
    if (!this.#authority.isKey(statement.body.operatorKey)) return refused('key')
    this.#operators.set(statement.digest, statement)
    this.#newestBeginning = Math.max(this.#newestBeginning, statement.body.notBefore)
    return NEW
  }

  #addDelegation(statement: DelegationStatement): Verdict {
    const { admissionKey, operator: digest } = statement.body
    const operator = this.#operators.get(digest)
    if (operator === undefined) return missing(digest)
    const maker = Buffer.from(operator.body.operatorKey).toString('hex')
    const isFull = this.#madeBy(maker) >= DELEGATIONS_MOST
    const idle =
      isFull && this.#lacked.has(statement.digest) ? this.#oldestIdle(operator) : undefined
    if (isFull && idle === undefined) return refused('bound')
    if (!this.isBy(statement, operator.body.operatorKey)) return refused('signature')
    if (!this.#authority.isKey(admissionKey)) return refused('key')
    this.#lacked.delete(statement.digest)
    this.#delegations.set(statement.digest, statement)
    this.#newestBeginning = Math.max(this.#newestBeginning, statement.body.notBefore)
    if (idle === undefined) {
      this.#made.set(maker, this.#madeBy(maker) + 1)
      return NEW
    }
    this.#delegations.delete(idle.digest)
    return { kind: 'new', dropped: [idle] }
  }

  /** Of those of an operator's key by which nobody is a member. */
  #oldestIdle({ body: { operatorKey } }: OperatorStatement): DelegationStatement | undefined {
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
    this.#lacked.add(digest)
    const [oldest] = this.#lacked
    if (this.#lacked.size > LACKED_MOST && oldest !== undefined) this.#lacked.delete(oldest)
  }

  #addCertificate(statement: CertificateStatement, isBrought: boolean): Verdict {
    const { delegation: digest, mayCoordinate } = statement.body
    const delegation = this.#delegations.get(digest)
    if (delegation === undefined) {
      if (isBrought) this.#lack(digest)
      return missing(digest)
    }
    if (mayCoordinate && !delegation.body.mayCoordinate) return refused('rights')
    if (!this.#certificates.mayKeep(statement, isBrought)) return refused('bound')
    if (!this.isBy(statement, delegation.body.admissionKey)) return refused('signature')
    return { kind: 'new', dropped: this.#certificates.keep(statement) }
  }

  #madeBy(maker: string): number {
    return this.#made.get(maker) ?? 0
  }

  #addRotation(statement: RotationStatement): Verdict {
    const { rootKey, number } = statement.body
    const before = this.#roots[number - 1]
    if (number > ROTATIONS_MOST || this.#roots[number] !== undefined) return refused('bound')
    if (before === undefined) return missing()
    const { clusterId, suite } = this.#authority
    if (!this.isBy(statement, before)) return refused('signature')
    if (!this.#authority.isKey(rootKey)) return refused('key')
    if (!isCountersigned(statement, clusterId, suite)) return refused('signature')
    this.#roots[number] = rootKey
    return NEW
  }
}

/** A date, in seconds since 1970, that is within those of its delegation and of its operator. */
export function isGoodOn({ delegation, operator }: Chain, date: number): boolean {
  return [delegation, operator].every(({ body }) => date >= body.notBefore && date <= body.notAfter)
}

export function refused(reason: Refusal): NotAccepted {
  return { kind: 'refused', reason }
}

/** Not now: perhaps when these have come, or without digests when something else has. */
export function missing(...digests: string[]): NotAccepted {
  return { kind: 'missing', digests }
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0
}
