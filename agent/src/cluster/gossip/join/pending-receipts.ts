// Buffers receipts that arrive before their signer's credentials or the certificate that they name.
// A newcomer receives the cluster's statements in any order, and would otherwise fetch them twice.
// The receipts are unverified, so the buffer is bounded.
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { ReceiptStatement, RecordStatement } from '../../protocol/statement.ts'
import { MAX_EARLY } from '../state/config.ts'

/** A receipt and its sender. */
export interface Early {
  readonly receipt: ReceiptStatement
  readonly from: RecordStatement
}

export class PendingReceipts {
  /** By digest, the oldest first. */
  readonly #early = new Map<string, Early>()
  /** For each node, the digests of the receipts that wait for a statement about it. */
  readonly #waiting = new Map<NodeId, Set<string>>()

  get size(): number {
    return this.#early.size
  }

  /** Buffers a receipt until a statement arrives about its acceptor or its node. */
  add(receipt: ReceiptStatement, from: RecordStatement): void {
    const { digest } = receipt
    if (this.#early.has(digest)) return
    if (this.#early.size >= MAX_EARLY) {
      const [oldest] = this.#early.values()
      if (oldest !== undefined) this.#remove(oldest.receipt)
    }
    this.#early.set(digest, { receipt, from })
    for (const id of awaited(receipt)) {
      const waiting = this.#waiting.get(id)
      if (waiting === undefined) this.#waiting.set(id, new Set([digest]))
      else waiting.add(digest)
    }
  }

  /** Removes and returns the receipts that wait for this node. */
  take(id: NodeId): Early[] {
    const taken = [...(this.#waiting.get(id) ?? [])].flatMap((one) => this.#early.get(one) ?? [])
    for (const { receipt } of taken) this.#remove(receipt)
    return taken
  }

  /** The digests of the node's certificates that buffered receipts name. */
  certificates(id: NodeId): string[] {
    const waiting = [...(this.#waiting.get(id) ?? [])].flatMap((one) => this.#early.get(one) ?? [])
    return waiting.flatMap(({ receipt: { body } }) => (body.nodeId === id ? body.certificate : []))
  }

  #remove(receipt: ReceiptStatement): void {
    this.#early.delete(receipt.digest)
    for (const id of awaited(receipt)) {
      const waiting = this.#waiting.get(id)
      waiting?.delete(receipt.digest)
      if (waiting?.size === 0) this.#waiting.delete(id)
    }
  }
}

function awaited({ body }: ReceiptStatement): readonly NodeId[] {
  return [body.acceptor, body.nodeId]
}
