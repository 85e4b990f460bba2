// The fence at a member: whoever acts here as coordinator shows its mandate, and once a higher term
// was obeyed no lower one is again, whatever its coordinator believes. The term is on disk before
// anything is done under it. Not here: what is done (gate/, reconcile/).
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { QuorumCertificateStatement } from '../protocol/statement.ts'
import type { QuorumCertificates } from './mandates.ts'
import type { Judgement } from './types.ts'
import type { VoteLog } from './vote-log.ts'

export class Fence {
  readonly #ledger: VoteLog
  readonly #mandates: QuorumCertificates

  constructor(ledger: VoteLog, mandates: QuorumCertificates) {
    this.#ledger = ledger
    this.#mandates = mandates
  }

  /** `from`: whose key came in. */
  judge(mandate: QuorumCertificateStatement, from: NodeId): Judgement {
    const { role, term, coordinator } = mandate.body
    const obeyed = this.#ledger.obeyed(role)
    if (obeyed !== undefined && obeyed.term > term) return { kind: 'fenced', term: obeyed.term }
    const isSame = obeyed?.term === term && obeyed.candidate === coordinator
    if (from !== coordinator) return { kind: 'unproven' }
    if (isSame) return { kind: 'accepted' }
    if (!this.#mandates.isKnown(mandate)) return { kind: 'unproven' }
    // Of another history: each of two clusters that have met has had a coordinator in this term.
    if (obeyed?.term === term) return { kind: 'fenced', term: term + 1 }
    this.#ledger.obey(role, { term, candidate: coordinator })
    return { kind: 'accepted' }
  }
}
