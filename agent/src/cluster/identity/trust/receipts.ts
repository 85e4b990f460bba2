// Stores each node's earliest receipts, one per acceptor, and the receipts whose certificate has
// not arrived yet.
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { ReceiptStatement } from '../../protocol/statement.ts'
import { compareReceipts } from './seed-quota.ts'

/** Per node. Two are wanted, and the third is a spare in case an acceptor is revoked. */
const MAX_RECEIPTS = 3
/**
 * Limits the nodes with waiting receipts, because a member can sign receipts for invented nodes.
 */
export const MAX_EXPECTED = 1024

export class Receipts {
  /** Each node's earliest verified receipts whose certificate is missing. */
  readonly #waiting = new Map<NodeId, readonly ReceiptStatement[]>()
  readonly #byNode = new Map<NodeId, Map<NodeId, ReceiptStatement>>()

  /** Nodes whose receipts wait for a certificate. */
  get expecting(): number {
    return this.#waiting.size
  }

  /** The earliest first. */
  of(id: NodeId): ReceiptStatement[] {
    return [...(this.#byNode.get(id)?.values() ?? [])].toSorted(compareReceipts)
  }

  has(id: NodeId, acceptor: NodeId): boolean {
    return this.#byNode.get(id)?.has(acceptor) ?? false
  }

  /** Whether the receipt is early enough to store. A cheap check to run before the signature's. */
  mayKeep(statement: ReceiptStatement): boolean {
    return earliest([...this.of(statement.body.nodeId), statement]).includes(statement)
  }

  /** Stores a receipt, and returns those that it evicts. */
  keep(statement: ReceiptStatement): ReceiptStatement[] {
    const { nodeId } = statement.body
    const held = this.of(nodeId)
    const kept = earliest([...held, statement])
    this.#byNode.set(nodeId, new Map(kept.map((receipt) => [receipt.body.acceptor, receipt])))
    return held.filter((receipt) => !kept.includes(receipt))
  }

  /** Remembers a receipt, so that its certificate takes priority over others when it arrives. */
  expect(statement: ReceiptStatement): void {
    const { nodeId } = statement.body
    if (this.isExpected(statement)) return
    this.#waiting.set(nodeId, earliest([...(this.#waiting.get(nodeId) ?? []), statement]))
    const [oldest] = this.#waiting.keys()
    if (this.#waiting.size > MAX_EXPECTED && oldest !== undefined) this.#waiting.delete(oldest)
  }

  isExpected({ body, digest }: ReceiptStatement): boolean {
    return this.#waiting.get(body.nodeId)?.some((receipt) => receipt.digest === digest) ?? false
  }

  /** The receipts that wait for this certificate and are early enough to store. */
  expected(id: NodeId, certificate: string): readonly ReceiptStatement[] {
    const waiting = this.#waiting.get(id) ?? []
    return waiting.filter((one) => one.body.certificate === certificate && this.mayKeep(one))
  }

  /** Removes and returns the receipts that fail `counts`. Waiting ones must be received again. */
  drop(counts: (receipt: ReceiptStatement) => boolean): ReceiptStatement[] {
    this.#waiting.clear()
    const dropped: ReceiptStatement[] = []
    for (const receipts of this.#byNode.values()) {
      for (const [acceptor, receipt] of receipts) {
        if (counts(receipt)) continue
        receipts.delete(acceptor)
        dropped.push(receipt)
      }
    }
    return dropped
  }
}

/** The MAX_RECEIPTS earliest receipts, at most one per acceptor. */
function earliest(all: readonly ReceiptStatement[]): ReceiptStatement[] {
  const byAcceptor = new Map<NodeId, ReceiptStatement>()
  for (const receipt of all.toSorted(compareReceipts)) {
    if (!byAcceptor.has(receipt.body.acceptor)) byAcceptor.set(receipt.body.acceptor, receipt)
  }
  return [...byAcceptor.values()].slice(0, MAX_RECEIPTS)
}
