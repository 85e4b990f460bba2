// Selects each node's effective certificate chain, and records the chains whose validity period
// this node has checked or another member has vouched for.
import type { ReceiptBody } from '../../protocol/admission.ts'
import { keyOf, type NodeId } from '../../protocol/encoding/node-id.ts'
import { type Chain, type Chains, isValidOn } from './chains.ts'
import type { Receipts } from './receipts.ts'
import type { Revocations } from './revocations.ts'

/** The member that vouched for a node, and when. */
export type Acceptance = Pick<ReceiptBody, 'acceptor' | 'date'>

interface Judged {
  /** Digest of the delegation. */
  readonly delegation: string
  /** Undefined if this node checked the dates itself. */
  readonly word: Acceptance | undefined
}

export class NodeCredentials {
  readonly #self: NodeId
  readonly #chains: Chains
  readonly #receipts: Receipts
  readonly #revocations: Revocations
  readonly #judged = new Map<NodeId, Judged>()

  constructor(self: NodeId, chains: Chains, receipts: Receipts, revocations: Revocations) {
    this.#self = self
    this.#chains = chains
    this.#receipts = receipts
    this.#revocations = revocations
  }

  /** All chains that are not revoked. */
  good(id: NodeId): Chain[] {
    return this.#chains.of(id).filter((chain) => !this.#revocations.takes(chain))
  }

  /**
   * The effective chain. Prefers one named by a receipt, then one whose dates were checked, because
   * anyone with an expired seed can create others. The lowest digest breaks ties.
   */
  of(id: NodeId): Chain | undefined {
    const chains = this.good(id)
    if (chains.length < 2) return chains[0]
    const receipts = this.#receipts.of(id)
    const isNamed = ({ certificate }: Chain): boolean =>
      receipts.some(({ body }) => body.certificate === certificate.digest)
    const judged = this.#judged.get(id)?.delegation
    const isJudged = ({ delegation }: Chain): boolean => delegation.digest === judged
    return chains.find(isNamed) ?? chains.find(isJudged) ?? chains[0]
  }

  /** An unrevoked chain that is valid on `date` (seconds since 1970). */
  goodOn(id: NodeId, date: number): Chain | undefined {
    return this.good(id).find(
      (chain) => !this.#revocations.isTakenBack(chain) && isValidOn(chain, date),
    )
  }

  /**
   * Trusts the node through this chain without a receipt. Returns false if there is no chain, or if
   * the member that vouched had already been revoked.
   */
  trust(id: NodeId, chain: Chain | undefined, word?: Acceptance): boolean {
    if (chain === undefined || (word !== undefined && this.isLate(word))) return false
    this.#judged.set(id, { delegation: chain.delegation.digest, word })
    return true
  }

  judged(): Iterable<NodeId> {
    return this.#judged.keys()
  }

  /**
   * Whether the node is trusted without a receipt. Revocations do not end our trust in ourselves.
   */
  isJudged(id: NodeId): boolean {
    const judged = this.#judged.get(id)
    if (judged === undefined || id === this.#self) return judged !== undefined
    if (judged.word !== undefined && this.isLate(judged.word)) return false
    return this.good(id).some(({ delegation }) => delegation.digest === judged.delegation)
  }

  /** Whether the acceptor was already revoked on that date. */
  isLate({ acceptor, date }: Acceptance): boolean {
    const revokedAt = this.#revocations.date('node', keyOf(acceptor))
    return revokedAt !== undefined && date >= revokedAt
  }
}
