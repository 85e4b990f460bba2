// Chooses which of a node's certificates to store. Anyone with a seed, even an expired one, can
// sign any number of certificates for any node, so the choice must not depend on arrival order.
// Certificates named by a receipt come first, then the lowest digest of each delegation.
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { CertificateStatement } from '../../protocol/statement.ts'

/** Per node: the certificate from its own seed, and a few others until a receipt names one. */
const MAX_CERTIFICATES = 4
/**
 * Per delegation: the size of the largest cluster. This bounds the memory that a stolen seed, even
 * an expired one, can fill. At the limit, a certificate that a receipt names or that its own node
 * presents evicts the oldest one of an unadmitted node, so a flood locks no member out. If all the
 * nodes are members, the seed is used up.
 */
export const MAX_CERTIFICATES_PER_DELEGATION = 16_384

export interface Preference {
  /** Whether a receipt names this certificate and is valid, or will be once it is stored. */
  isNamed(certificate: CertificateStatement): boolean
  /**
   * When the delegation with this digest expires, or 0 if it is revoked. Later expiry is preferred,
   * so that an expired delegation never displaces a valid one.
   */
  endOf(delegation: string): number
  isAdmitted(id: NodeId): boolean
}

export class Certificates {
  readonly #preference: Preference
  readonly #byNode = new Map<NodeId, Map<string, CertificateStatement>>()
  /** The number of stored certificates per delegation. */
  readonly #made = new Map<string, number>()
  /**
   * Delegations whose nodes were all members at the last scan. Without this cache, each further
   * node from such a seed would cause a full scan.
   */
  readonly #usedUp = new Set<string>()

  constructor(preference: Preference) {
    this.#preference = preference
  }

  of(id: NodeId): CertificateStatement[] {
    return [...(this.#byNode.get(id)?.values() ?? [])]
  }

  get(id: NodeId, digest: string): CertificateStatement | undefined {
    return this.#byNode.get(id)?.get(digest)
  }

  nodes(): Iterable<NodeId> {
    return this.#byNode.keys()
  }

  /** A cheap check to run before the signature's. `isSelfPresented`: the node itself presented it. */
  mayKeep(statement: CertificateStatement, isSelfPresented: boolean): boolean {
    const { nodeId, delegation } = statement.body
    const held = this.of(nodeId)
    const isFull = this.#madeBy(delegation) >= MAX_CERTIFICATES_PER_DELEGATION
    if (isFull && held.every(({ body }) => body.delegation !== delegation)) {
      if (!isSelfPresented && !this.#preference.isNamed(statement)) return false
      if (this.#oldestUnused(delegation) === undefined) return false
    }
    return this.#due([...held, statement]).includes(statement)
  }

  /** Stores a certificate, and returns those that it evicts. */
  keep(statement: CertificateStatement): CertificateStatement[] {
    const { nodeId, delegation } = statement.body
    const held = this.#byNode.get(nodeId) ?? new Map<string, CertificateStatement>()
    this.#byNode.set(nodeId, held.set(statement.digest, statement))
    this.#made.set(delegation, this.#madeBy(delegation) + 1)
    const dropped = this.trim(nodeId)
    if (this.#madeBy(delegation) <= MAX_CERTIFICATES_PER_DELEGATION) return dropped
    const idle = this.#oldestUnused(delegation, nodeId)
    if (idle === undefined) return dropped
    this.#drop(idle)
    return [...dropped, idle]
  }

  /** Repeats the choice for a node, whose receipts may have changed. Returns the evicted ones. */
  trim(id: NodeId): CertificateStatement[] {
    // Every insertion and every revocation reaches this point, so invalidate the cache here.
    this.#usedUp.clear()
    const held = this.of(id)
    if (held.length < 2) return []
    const due = new Set(this.#due(held))
    const dropped = held.filter((certificate) => !due.has(certificate))
    for (const certificate of dropped) this.#drop(certificate)
    return dropped
  }

  #drop({ digest, body: { nodeId, delegation } }: CertificateStatement): void {
    const held = this.#byNode.get(nodeId)
    held?.delete(digest)
    if (held?.size === 0) this.#byNode.delete(nodeId)
    this.#made.set(delegation, this.#madeBy(delegation) - 1)
  }

  #madeBy(delegation: string): number {
    return this.#made.get(delegation) ?? 0
  }

  /** The delegation's oldest certificate for an unadmitted node other than `but`. */
  #oldestUnused(delegation: string, but?: NodeId): CertificateStatement | undefined {
    if (this.#usedUp.has(delegation)) return undefined
    for (const [id, held] of this.#byNode) {
      if (id === but || this.#preference.isAdmitted(id)) continue
      for (const one of held.values()) if (one.body.delegation === delegation) return one
    }
    if (but === undefined) this.#usedUp.add(delegation)
    return undefined
  }

  /** Selects the certificates to store, independently of their order. */
  #due(all: readonly CertificateStatement[]): CertificateStatement[] {
    const named = all.filter((certificate) => this.#preference.isNamed(certificate))
    const lowest = new Map<string, CertificateStatement | undefined>()
    for (const { body } of named) lowest.set(body.delegation, undefined)
    for (const one of all.toSorted(byDigest)) {
      if (!lowest.has(one.body.delegation)) lowest.set(one.body.delegation, one)
    }
    const end = ({ body }: CertificateStatement): number => this.#preference.endOf(body.delegation)
    const others = [...lowest.values()].filter((one) => one !== undefined)
    const order = others.toSorted((a, b) => end(b) - end(a) || byDigest(a, b))
    return [...named, ...order.slice(0, Math.max(0, MAX_CERTIFICATES - named.length))]
  }
}

export function byDigest(a: CertificateStatement, b: CertificateStatement): number {
  return a.digest < b.digest ? -1 : 1
}
