// Reloads the trust store from the statements on disk, which may be in any order.
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { AdmissionStatement } from '../../protocol/statement.ts'
import { compareReceipts } from './seed-quota.ts'

export interface Reader {
  readonly add: (statement: AdmissionStatement) => string
  /** Admits a node without checking dates. Returns true if it was not a member before. */
  readonly admit: (id: NodeId) => boolean
}

/**
 * Every node with a stored receipt was a member. Some may have joined with seeds that have since
 * expired and have receipts only from each other, so the earliest is admitted without one.
 */
export function readHeld(held: readonly AdmissionStatement[], { add, admit }: Reader): void {
  addAll(held, add)
  const receipts = held.filter((statement) => statement.kind === 'receipt')
  for (const { body } of receipts.toSorted(compareReceipts)) {
    if (admit(body.nodeId)) addAll(held, add)
  }
}

/**
 * Adds statements until nothing changes. One may depend on a later one, and a receipt can bring
 * back an evicted certificate. That takes one pass to note the receipt and another to add the
 * certificate, so only two idle passes prove that the work is done.
 */
function addAll<T>(held: readonly T[], add: (statement: T) => string): void {
  const turn = (): number => held.filter((statement) => add(statement) === 'new').length
  // Each round adds at least one statement for good, which bounds the loop.
  for (const _ of held) if (turn() + turn() === 0) return
}
