// Fencing. A coordinator presents its quorum certificate to act on a member. Once the member has
// accepted a term, it rejects all lower ones, even if their coordinator believes it has the lease.
// The term is persisted before any action runs.
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { QuorumCertificateStatement } from '../protocol/statement.ts'
import type { QuorumCertificates } from './mandates.ts'
import type { Judgement } from './types.ts'
import type { VoteLog } from './vote-log.ts'

export class Fence {
  readonly #voteLog: VoteLog
  readonly #mandates: QuorumCertificates

  constructor(voteLog: VoteLog, mandates: QuorumCertificates) {
    this.#voteLog = voteLog
    this.#mandates = mandates
  }

  /** `from` is the authenticated caller. */
  judge(mandate: QuorumCertificateStatement, from: NodeId): Judgement {
    const { role, term, coordinator } = mandate.body
    const obeyed = this.#voteLog.obeyed(role)
    if (obeyed !== undefined && obeyed.term > term) return { kind: 'fenced', term: obeyed.term }
    const isSame = obeyed?.term === term && obeyed.candidate === coordinator
    if (from !== coordinator) return { kind: 'unproven' }
    if (isSame) return { kind: 'accepted' }
    if (!this.#mandates.isKnown(mandate)) return { kind: 'unproven' }
    // Two coordinators share a term only after two clusters have merged. Force a higher term.
    if (obeyed?.term === term) return { kind: 'fenced', term: term + 1 }
    this.#voteLog.acceptTerm(role, { term, candidate: coordinator })
    return { kind: 'accepted' }
  }
}
