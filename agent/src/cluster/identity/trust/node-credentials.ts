// By which of its papers each node is a member: of several chains one counts, and of some we have
// looked at the dates ourselves, or taken another's word. Not here: who is admitted by that
// (trust-store.ts), and which chains there are (chains.ts).
import type { ReceiptBody } from '../../protocol/admission.ts'
import { keyOf, type NodeId } from '../../protocol/encoding/node-id.ts'
import { type Chain, type Chains, isGoodOn } from './chains.ts'
import type { Receipts } from './receipts.ts'
import type { Revocations } from './revocations.ts'

/** Who has said that a node is a member, and when. */
export type Acceptance = Pick<ReceiptBody, 'acceptor' | 'date'>

interface Judged {
  /** Digest of the delegation. */
  readonly delegation: string
  /** Undefined where we have seen it ourselves. */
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
   * The one that counts: one that its receipts name, or whose dates we have looked at, as anybody
   * who has a seed that is over could make another; the lowest digest first.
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

  /** One whose dates are good then, in seconds since 1970. */
  goodOn(id: NodeId, date: number): Chain | undefined {
    return this.good(id).find(
      (chain) => !this.#revocations.isTakenBack(chain) && isGoodOn(chain, date),
    )
  }

  /**
   * From now on its node needs no receipt by this chain. False where there is none, or the word
   * counts no more.
   */
  trust(id: NodeId, chain: Chain | undefined, word?: Acceptance): boolean {
    if (chain === undefined || (word !== undefined && this.isLate(word))) return false
    this.#judged.set(id, { delegation: chain.delegation.digest, word })
    return true
  }

  judged(): Iterable<NodeId> {
    return this.#judged.keys()
  }

  /** Our own papers are good in our eyes. */
  isJudged(id: NodeId): boolean {
    const judged = this.#judged.get(id)
    if (judged === undefined || id === this.#self) return judged !== undefined
    if (judged.word !== undefined && this.isLate(judged.word)) return false
    return this.good(id).some(({ delegation }) => delegation.digest === judged.delegation)
  }

  /** Said when its speaker was revoked already. */
  isLate({ acceptor, date }: Acceptance): boolean {
    const revokedAt = this.#revocations.date('node', keyOf(acceptor))
    return revokedAt !== undefined && date >= revokedAt
  }
}
