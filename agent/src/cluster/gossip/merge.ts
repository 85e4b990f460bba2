// Verifies, merges and rebroadcasts statements, or counts why they were ignored. Every statement
// that changes the member table passes through here, whatever its source.
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import {
  type ElectionStatement,
  isElectionStatement,
  isSignedBy,
  makeStatement,
  type RecordStatement,
  type Signer,
  type Statement,
  type SuspicionStatement,
} from '../protocol/statement.ts'
import type { MemberEvents } from './failure/member-events.ts'
import type { Prober } from './failure/probe.ts'
import type { Suspicions } from './failure/suspicion.ts'
import type { Tombstones } from './failure/tombstones.ts'
import type { Admission } from './join/admission.ts'
import type { Handshake } from './join/handshake.ts'
import type { Sessions } from './join/sessions.ts'
import type { AntiEntropy } from './spread/anti-entropy.ts'
import type { BroadcastPriority, Broadcasts } from './spread/broadcast.ts'
import type { DetailsFetcher } from './spread/details-fetch.ts'
import { CONFIRMING_PROBERS } from './state/config.ts'
import type { LocalRecord } from './state/local-record.ts'
import { isEquivocal, isHere, type Member, type MemberTable } from './state/member-table.ts'
import type { Runtime } from './state/runtime.ts'
import type { StatementStore } from './state/statement-store.ts'

export interface MergerParts {
  readonly runtime: Runtime
  readonly signer: Signer
  readonly self: LocalRecord
  readonly memberTable: MemberTable
  readonly admission: Admission
  readonly statementStore: StatementStore
  readonly broadcasts: Broadcasts
  readonly suspicions: Suspicions
  readonly tombstones: Tombstones
  readonly prober: Prober
  readonly sync: AntiEntropy
  readonly reports: MemberEvents
  readonly blobs: DetailsFetcher
  readonly sessions: Sessions
  readonly handshake: Handshake
}

export class StatementMerger {
  readonly #parts: MergerParts

  constructor(parts: MergerParts) {
    this.#parts = parts
  }

  take(statement: Statement, from?: RecordStatement): void {
    if (statement.kind === 'record') this.#takeRecord(statement, from)
    else if (statement.kind === 'accusation') this.#takeAccusation(statement, from)
    else if (isElectionStatement(statement)) this.#offer(statement, from)
    else this.#parts.admission.take(statement, from)
  }

  /** Passes a statement to the election code to validate. A reset's signature is verified here. */
  #offer(statement: ElectionStatement, from?: RecordStatement): void {
    const { admission, statementStore, runtime } = this.#parts
    if (statementStore.get(statement.digest) !== undefined) return
    const id = from?.body.nodeId
    if (id !== undefined && !admission.isMember(id)) return runtime.ignore('not admitted')
    if (statement.kind === 'reset' && !admission.isByOperator(statement)) {
      return runtime.ignore('signature')
    }
    runtime.emit({ kind: 'offered', statement, from: id })
  }

  /** Stores and broadcasts a validated election statement, and removes those that it replaces. */
  hold(statement: ElectionStatement, instead: readonly ElectionStatement[]): void {
    const { statementStore, broadcasts, sync } = this.#parts
    for (const old of instead) statementStore.remove(old)
    if (!statementStore.add(statement)) return
    sync.changed()
    broadcasts.add(statement)
  }

  #takeRecord(record: RecordStatement, from?: RecordStatement): void {
    const { nodeId } = record.body
    const held = this.#parts.memberTable.get(nodeId)
    if (held?.record.digest === record.digest) return
    if (this.#parts.admission.isRevoked(nodeId)) return this.#parts.runtime.ignore('revoked')
    const { suite } = this.#parts.runtime
    const { clusterId } = this.#parts.signer
    const isVerified = this.#parts.admission.isWaiting(record)
    if (!isVerified && !isSignedBy(record, keyOf(nodeId), clusterId, suite)) {
      return this.#parts.runtime.ignore('signature')
    }
    if (nodeId === this.#parts.self.id) return this.#contradicted(record)
    if (held === undefined && from?.body.nodeId !== nodeId && this.#isForgotten(record)) {
      return this.#passOver(record, from)
    }
    if (!this.#parts.admission.isMember(nodeId)) return this.#parts.admission.wait(record, from)
    this.#merge(record, from)
  }

  #isForgotten(record: RecordStatement): boolean {
    return this.#parts.tombstones.covers(record.body) || this.#parts.tombstones.isOver(record)
  }

  /** Ignores gossip about a forgotten node, but sends the node a hello in case it is back. */
  #passOver(record: RecordStatement, from?: RecordStatement): void {
    const { tombstones, handshake, memberTable, runtime } = this.#parts
    runtime.ignore('stale')
    const by = from === undefined ? undefined : memberTable.get(from.body.nodeId)
    const statements = tombstones.silenceOf(record.body)
    if (by !== undefined && statements.length > 0) {
      runtime.tell(by, [{ type: 'statements', statements }])
    }
    const { addresses, status } = record.body
    const [address] = addresses
    if (status === 'here' && address !== undefined && tombstones.mayAsk(record.body))
      handshake.hello(address)
  }

  #merge(record: RecordStatement, from?: RecordStatement): void {
    const held = this.#parts.memberTable.get(record.body.nodeId)
    if (held !== undefined && isEquivocal(record, held.record)) this.#parts.reports.equivocal(held)
    const { merge, member } = this.#parts.memberTable.merge(record)
    if (member === undefined || merge === 'bound') return this.#parts.runtime.ignore('bound')
    if (merge === 'same' || merge === 'older') {
      if (merge === 'older') this.#parts.runtime.ignore('stale')
      return
    }
    if (merge === 'new') this.#parts.prober.add(member)
    else this.#parts.prober.seen(member)
    const isRefutation = this.#parts.suspicions.clear(member)
    member.heardMs = this.#parts.runtime.moment.nowMs
    member.metMs ??= member.heardMs
    member.diedAtMs = record.body.status === 'left' ? this.#parts.runtime.moment.nowMs : undefined
    if (merge === 'new' && from?.body.nodeId !== member.id) this.#remember(member)
    this.updateStatus(member.id)
    this.#parts.sync.changed()
    this.#spread(record, from, isRefutation ? 'urgent' : undefined)
    this.#parts.blobs.noticed(member)
    this.#parts.reports.touch(member, merge === 'new' ? undefined : 'updated')
  }

  /** Marks a member dead again if it was forgotten too early. If it is back, it can refute that. */
  #remember(member: Member): void {
    const forgotten = this.#parts.tombstones.forgottenTooSoon(member.record.body)
    if (forgotten === undefined || !isHere(member)) return
    this.#parts.memberTable.setAgreed(member, 'dead')
    member.diedAtMs = forgotten.diedAtMs
    this.#suspect(member, forgotten.accusation)
  }

  #contradicted(record: RecordStatement): void {
    const answer = this.#parts.self.contradicted(record)
    if (answer === 'none') return
    this.#parts.runtime.emit({ kind: 'keep-boot', boot: this.#parts.self.boot })
    if (answer === 'conflict') {
      this.#parts.runtime.emit({ kind: 'event', event: { kind: 'conflict', other: record } })
    }
    this.publish()
    // Peers quarantine us on seeing this record. Do the same, so that our views agree.
    if (answer === 'conflict') this.updateStatus(record.body.nodeId)
  }

  #takeAccusation(accusation: SuspicionStatement, from?: RecordStatement): void {
    const { accuser, subject, boot, incarnation } = accusation.body
    const member = this.#parts.memberTable.get(subject)
    const by = this.#parts.memberTable.get(accuser)
    if (member === undefined && by !== undefined) this.#tellOfForgotten(by, accusation)
    // A self-accusation is ignored too: a node that can sign one is not dead.
    if (
      member === undefined ||
      by === undefined ||
      by === member ||
      !this.#parts.admission.isMember(accuser)
    ) {
      return this.#parts.runtime.ignore('not admitted')
    }
    const { record } = member
    const isCurrent = boot === record.body.boot && incarnation === record.body.incarnation
    if (!isCurrent) return this.#parts.runtime.ignore('stale')
    if (this.#parts.suspicions.holds(member, accuser)) return this.#second(member)
    const { suite } = this.#parts.runtime
    const { clusterId } = this.#parts.signer
    if (!isSignedBy(accusation, keyOf(accuser), clusterId, suite)) {
      return this.#parts.runtime.ignore('signature')
    }
    if (member.isSelf) {
      if (this.#parts.self.refute(boot, incarnation)) {
        this.publish(true)
        this.#parts.runtime.tell(by, [
          { type: 'statements', statements: [this.#parts.self.record] },
        ])
      }
      return
    }
    // A quarantined accuser does not count. We still refute it above, as peers may not know yet.
    if (by.agreed === 'quarantined') return this.#parts.runtime.ignore('not admitted')
    this.#suspect(member, accusation, from)
  }

  /** Sends the date of death to an accuser that missed it, for example while it was suspended. */
  #tellOfForgotten(by: Member, { body }: SuspicionStatement): void {
    const { prng } = this.#parts.runtime
    const statements = this.#parts.tombstones.answerTo(body)
    if (statements.length === 0) return
    if (prng.fraction() >= CONFIRMING_PROBERS / this.#parts.memberTable.count()) return
    this.#parts.runtime.tell(by, [{ type: 'statements', statements }])
  }

  #suspect(member: Member, accusation: SuspicionStatement, from?: RecordStatement): void {
    const isNew = this.#parts.suspicions.add(member, accusation)
    // Our own accusation is sent again: the member is still silent, and the first may be lost.
    if (!isNew && from !== undefined) return
    const priority = this.#parts.suspicions.isRedundant(member, accusation) ? 'idle' : 'urgent'
    this.#parts.broadcasts.add(accusation, from?.body.nodeId, priority)
    // Notify the suspect directly, so that it can refute before others declare it dead.
    this.#parts.runtime.tell(member, [{ type: 'statements', statements: [accusation] }])
    if (from !== undefined) this.#second(member)
  }

  /** Adds our own accusation against a dead member that has too few live accusers. */
  #second(member: Member): void {
    if (this.#parts.suspicions.lacksAccusers(member)) this.accuse(member)
  }

  accuse(member: Member): void {
    const { admission, runtime, self, signer, suspicions } = this.#parts
    const own = suspicions.own(member)
    if (own !== undefined) return this.#suspect(member, own)
    const { boot, incarnation } = member.record.body
    const since = suspicions.sinceS(member) ?? admission.dateS
    const body = { accuser: self.id, subject: member.id, boot, incarnation, since }
    this.#suspect(member, makeStatement('accusation', body, signer, runtime.suite))
  }

  publish(isRefutation = false): void {
    this.#parts.memberTable.merge(this.#parts.self.record)
    this.#parts.sync.changed()
    this.#parts.broadcasts.add(
      this.#parts.self.record,
      undefined,
      isRefutation ? 'urgent' : 'usual',
    )
    const self = this.#parts.memberTable.get(this.#parts.self.id)
    if (self !== undefined) this.#parts.reports.touch(self)
  }

  /** Replaces a dead member with a tombstone. */
  bury(member: Member): void {
    this.#parts.tombstones.dig(member)
    this.forget(member)
  }

  forget(member: Member): void {
    this.#parts.prober.seen(member)
    this.#parts.suspicions.clear(member)
    this.#parts.memberTable.forget(member)
    this.#parts.sessions.forget(member.id)
    this.#parts.reports.forget(member)
    this.#parts.blobs.forget(member.id)
    this.#parts.sync.changed()
  }

  /** Applies a node's admission status to the member table, after a new record or statement. */
  updateStatus(id: NodeId): void {
    const member = this.#parts.memberTable.get(id)
    const waiting = this.#parts.admission.release(id)
    if (member === undefined) {
      if (waiting !== undefined) this.#merge(waiting.record, waiting.from)
      return
    }
    if (this.#parts.admission.isRevoked(id)) {
      this.#parts.reports.revoked(member)
      this.forget(member)
      return
    }
    const isQuarantined =
      member.record.body.status === 'conflict' || this.#parts.admission.isQuarantined(id)
    if (isQuarantined) this.#parts.memberTable.setAgreed(member, 'quarantined')
    else if (member.agreed === 'quarantined') this.#parts.memberTable.setAgreed(member, 'good')
    this.#parts.reports.touch(member)
  }

  /** Called for each newly stored admission statement. */
  isNew(statement: Statement, from?: RecordStatement): void {
    this.#parts.sync.changed()
    this.#spread(statement, from)
  }

  /**
   * Rebroadcasts a statement, unless it comes from our initial sync, when peers have it already.
   */
  #spread(statement: Statement, from?: RecordStatement, priority?: BroadcastPriority): void {
    const id = from?.body.nodeId
    if (id !== undefined && this.#parts.sync.catchesUpWith(id)) return
    this.#parts.broadcasts.add(statement, id, priority)
  }
}
