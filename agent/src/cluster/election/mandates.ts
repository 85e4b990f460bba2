// Stores each role's quorum certificate (mandate): the signed votes of the majority that elected
// its coordinator. Every member verifies them itself.
import { MAX_LEADER_LEASES } from '../protocol/election.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import { voteBytes } from '../protocol/mandate.ts'
import { isSignedBy, type QuorumCertificateStatement } from '../protocol/statement.ts'
import { hasMajority } from './quorum.ts'
import type { Runtime } from './runtime.ts'
import { byShort, type VoterSets } from './voter-set.ts'

/** The limit on certificates that wait for an unknown voter set, one per role and coordinator. */
const MAX_WAITING = 4 * MAX_LEADER_LEASES

export class QuorumCertificates {
  readonly #runtime: Runtime
  readonly #voterSets: VoterSets
  readonly #held = new Map<string, QuorumCertificateStatement>()
  readonly #waiting = new Map<string, QuorumCertificateStatement>()

  constructor(runtime: Runtime, voterSets: VoterSets) {
    this.#runtime = runtime
    this.#voterSets = voterSets
  }

  /** The role's newest certificate, unless it belongs to an abandoned voter history. */
  of(role: string): QuorumCertificateStatement | undefined {
    const held = this.#held.get(role)
    return held?.body.genesis === this.#voterSets.current?.history ? held : undefined
  }

  all(): readonly QuorumCertificateStatement[] {
    return [...this.#held.keys()].flatMap((role) => this.of(role) ?? [])
  }

  /** Stores a certificate and returns true if it is valid and the newest for its role. */
  take(mandate: QuorumCertificateStatement): boolean {
    const { role, coordinator } = mandate.body
    const before = this.#held.get(role)
    if (before !== undefined && !this.#isNewer(mandate, before)) return false
    if (!this.isGood(mandate)) {
      const name = `${role} ${coordinator}`
      if (this.#waiting.size < MAX_WAITING || this.#waiting.has(name)) {
        this.#waiting.set(name, mandate)
      }
      return false
    }
    this.#held.set(role, mandate)
    const instead = before === undefined ? [] : [before]
    this.#runtime.emit({ kind: 'hold', statement: mandate, instead })
    const isRenewed = before?.body.term === mandate.body.term && this.of(role) === mandate
    if (!isRenewed) this.#runtime.emit({ kind: 'event', event: { kind: 'mandate', mandate } })
    return true
  }

  /** Retries the waiting certificates after the voters or members have changed. */
  takeWaiting(): void {
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    for (const mandate of waiting) this.take(mandate)
  }

  #isNewer(
    { body, digest }: QuorumCertificateStatement,
    before: QuorumCertificateStatement,
  ): boolean {
    if (digest === before.digest) return false
    if (body.genesis !== before.body.genesis) return true
    if (body.term !== before.body.term) return body.term > before.body.term
    if (body.version !== before.body.version) return body.version > before.body.version
    // The coordinator signed two for one term. The digest makes all members choose the same one.
    return digest < before.digest
  }

  /** Tries to store the certificate. True if its term and coordinator are then the current ones. */
  isKnown(mandate: QuorumCertificateStatement): boolean {
    this.take(mandate)
    const held = this.of(mandate.body.role)?.body
    return held?.term === mandate.body.term && held.coordinator === mandate.body.coordinator
  }

  /** Whether the coordinator signed it and a majority of the current voters voted for it. */
  isGood(mandate: QuorumCertificateStatement): boolean {
    const { current } = this.#voterSets
    const { body } = mandate
    const { peers, signer, suite } = this.#runtime
    if (body.genesis !== current?.history || body.version !== current.version) return false
    if (!peers.isEligible(body.coordinator)) return false
    if (!isSignedBy(mandate, keyOf(body.coordinator), signer.clusterId, suite)) return false
    const bytes = voteBytes(body, signer.clusterId)
    const voters = byShort(current.voters)
    const ids = new Set<NodeId>()
    for (const { voter, signature } of body.votes) {
      const id = voters.get(voter)
      if (id !== undefined && suite.verify(keyOf(id), bytes, signature)) ids.add(id)
    }
    return hasMajority(current.voters, ids)
  }
}
