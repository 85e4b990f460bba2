// Which certificates of a node are held. Whoever has a seed, and be it one that is over, signs any
// number of them for any node, so what is held follows from what has come and not from what came
// first: those that receipts name, then the lowest digest of each delegation. Not here: whether one
// is signed by its admission key (chains.ts), and whether its dates are good (trust-store.ts).
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { CertificateStatement } from '../../protocol/statement.ts'

/** Of one node: that of its own seed, and of some others while nobody has accepted it by any. */
const CERTIFICATES_MOST = 4
/**
 * Of one delegation, as many as a cluster has members; in wrong hands it fills no memory. Whoever
 * has its seed, and be that over, fills it up. So beyond it those are let in that a receipt names
 * or that their own node brings, in the place of the oldest whose node nobody has admitted: no
 * member is kept out, and where all are members it is the seed that is used up.
 */
export const CERTIFICATES_OF_DELEGATION_MOST = 16_384

export interface Preference {
  /** A receipt that counts, or will once this is held, is for this very certificate. */
  isNamed(certificate: CertificateStatement): boolean
  /**
   * Until when the delegation of this digest admits; 0 when it was taken back. Of several those
   * that admit longest are preferred: one that is over bars none that is not.
   */
  endOf(delegation: string): number
  isAdmitted(id: NodeId): boolean
}

export class Certificates {
  readonly #preference: Preference
  readonly #byNode = new Map<NodeId, Map<string, CertificateStatement>>()
  /** How many of each delegation are held. */
  readonly #made = new Map<string, number>()
  /**
   * Delegations all of whose nodes are members, as was found the last time: whoever has such a seed
   * comes with one node after another, and each would have all of them looked at.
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

  /** Looked at before the signature, as many come. `isBrought`: by its own node. */
  mayKeep(statement: CertificateStatement, isBrought: boolean): boolean {
    const { nodeId, delegation } = statement.body
    const held = this.of(nodeId)
    const isFull = this.#madeBy(delegation) >= CERTIFICATES_OF_DELEGATION_MOST
    if (isFull && held.every(({ body }) => body.delegation !== delegation)) {
      if (!isBrought && !this.#preference.isNamed(statement)) return false
      if (this.#oldestIdle(delegation) === undefined) return false
    }
    return this.#due([...held, statement]).includes(statement)
  }

  /** Puts one among those of its node and gives what it displaces. */
  keep(statement: CertificateStatement): CertificateStatement[] {
    const { nodeId, delegation } = statement.body
    const held = this.#byNode.get(nodeId) ?? new Map<string, CertificateStatement>()
    this.#byNode.set(nodeId, held.set(statement.digest, statement))
    this.#made.set(delegation, this.#madeBy(delegation) + 1)
    const dropped = this.trim(nodeId)
    if (this.#madeBy(delegation) <= CERTIFICATES_OF_DELEGATION_MOST) return dropped
    const idle = this.#oldestIdle(delegation, nodeId)
    if (idle === undefined) return dropped
    this.#drop(idle)
    return [...dropped, idle]
  }

  /** Anew, as others may be named than before; gives those that are held no more. */
  trim(id: NodeId): CertificateStatement[] {
    // Whoever is kept anew, and all after a revocation, come by here.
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

  /** Of a node that is nobody's member, and not this one. */
  #oldestIdle(delegation: string, but?: NodeId): CertificateStatement | undefined {
    if (this.#usedUp.has(delegation)) return undefined
    for (const [id, held] of this.#byNode) {
      if (id === but || this.#preference.isAdmitted(id)) continue
      for (const one of held.values()) if (one.body.delegation === delegation) return one
    }
    if (but === undefined) this.#usedUp.add(delegation)
    return undefined
  }

  /** Which of them are held: the same whatever their order. */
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
    return [...named, ...order.slice(0, Math.max(0, CERTIFICATES_MOST - named.length))]
  }
}

export function byDigest(a: CertificateStatement, b: CertificateStatement): number {
  return a.digest < b.digest ? -1 : 1
}
