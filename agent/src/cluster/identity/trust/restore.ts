// What a node has held before, in whatever order it lies on the disk. Not here: the disk
// (cluster/identity/files/node-store.ts), and what is taken (trust-store.ts).
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { AdmissionStatement } from '../../protocol/statement.ts'
import { compareReceipts } from './seed-quota.ts'

export interface Reader {
  readonly add: (statement: AdmissionStatement) => string
  /** Without a look at dates; true when the node was none of the members before. */
  readonly admit: (id: NodeId) => boolean
}

/**
 * All whose receipts were held were members. Some may have come by seeds that are over now, and
 * have been accepted by one another alone: the first of them needs no receipt that counts.
 */
export function readHeld(held: readonly AdmissionStatement[], { add, admit }: Reader): void {
  addAll(held, add)
  const receipts = held.filter((statement) => statement.kind === 'receipt')
  for (const { body } of receipts.toSorted(compareReceipts)) {
    if (admit(body.nodeId)) addAll(held, add)
  }
}

/**
 * Each may rest on another that comes later, and a certificate that was displaced is wanted again
 * when a receipt that names it comes. What a first turn names a second takes, so where two turns
 * take nothing all are taken that ever will be.
 */
function addAll<T>(held: readonly T[], add: (statement: T) => string): void {
  const turn = (): number => held.filter((statement) => add(statement) === 'new').length
  // Each round takes one at least that stays.
  for (const _ of held) if (turn() + turn() === 0) return
}
