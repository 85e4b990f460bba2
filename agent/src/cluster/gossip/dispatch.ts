// Decrypts incoming datagrams and dispatches their messages. A node that is not yet admitted may
// only exchange the statements needed to admit it.

import { type Opened, openHeader } from '../protocol/datagram.ts'
import type { Address } from '../protocol/encoding/address.ts'
import { isRefused, type Refused } from '../protocol/encoding/decode-error.ts'
import { decodeMessages, type Message } from '../protocol/message.ts'
import type { RecordStatement, Statement } from '../protocol/statement.ts'
import type { Prober } from './failure/probe.ts'
import type { Suspicions } from './failure/suspicion.ts'
import type { Tombstones } from './failure/tombstones.ts'
import type { Admission } from './join/admission.ts'
import type { Handshake } from './join/handshake.ts'
import type { Sessions } from './join/sessions.ts'
import type { StatementMerger } from './merge.ts'
import type { AntiEntropy } from './spread/anti-entropy.ts'
import type { Broadcasts } from './spread/broadcast.ts'
import type { DetailsFetcher } from './spread/details-fetch.ts'
import type { ReplyBudget } from './spread/reply-budget.ts'
import type { LocalRecord } from './state/local-record.ts'
import type { Member, MemberTable } from './state/member-table.ts'
import { packed } from './state/packing.ts'
import type { Runtime } from './state/runtime.ts'

interface Parts {
  readonly runtime: Runtime
  readonly answers: ReplyBudget
  readonly self: LocalRecord
  readonly tagKey: Uint8Array
  readonly memberTable: MemberTable
  readonly sessions: Sessions
  readonly handshake: Handshake
  readonly admission: Admission
  readonly prober: Prober
  readonly broadcasts: Broadcasts
  readonly suspicions: Suspicions
  readonly tombstones: Tombstones
  readonly sync: AntiEntropy
  readonly merger: StatementMerger
  readonly blobs: DetailsFetcher
  /** Sends encrypted messages to a node that is not in the member table. */
  readonly tellAt: (record: RecordStatement, to: Address, messages: readonly Message[]) => void
}

export class Dispatcher {
  readonly #parts: Parts
  /** The last result of `isForeign`, so that `datagram` need not check the tag again. */
  #looked: { readonly bytes: Uint8Array; readonly opened: Opened | Refused } | undefined

  /** The `from` object of the last datagram, if that was authenticated as a member's. */
  provenSource: Address | undefined

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Whether the datagram fails the header and tag checks. If so, it is only counted. */
  isForeign(bytes: Uint8Array): boolean {
    const opened = openHeader(bytes, this.#parts.tagKey, this.#parts.runtime.suite)
    this.#looked = { bytes, opened }
    if (!isRefused(opened)) return false
    this.#parts.runtime.ignore(opened.refused)
    return true
  }

  datagram(bytes: Uint8Array, from: Address): void {
    this.provenSource = undefined
    const looked = this.#looked
    this.#looked = undefined
    const opened =
      looked?.bytes === bytes
        ? looked.opened
        : openHeader(bytes, this.#parts.tagKey, this.#parts.runtime.suite)
    if (isRefused(opened)) return this.#parts.runtime.ignore(opened.refused)
    if (opened.header.form === 'discovery') return this.#parts.handshake.received(opened, from)
    const member = this.#parts.memberTable.byShort(opened.header.short)
    const record = member?.record ?? this.#parts.admission.pending(opened.header.short)
    if (record === undefined) return this.#parts.runtime.ignore('unknown sender')
    if (this.#parts.admission.isRevoked(record.body.nodeId))
      return this.#parts.runtime.ignore('revoked')
    const plain = this.#parts.sessions.open(record, opened, this.#parts.runtime.moment.nowMs)
    if (typeof plain === 'string') return this.#parts.runtime.ignore(plain)
    const messages = decodeMessages(plain, 'pair', this.#parts.runtime.suite)
    if (isRefused(messages)) return this.#parts.runtime.ignore(messages.refused)
    if (member === undefined) return this.#fromPending(record, from, messages)
    member.via = from
    member.heardMs = this.#parts.runtime.moment.nowMs
    this.provenSource = from
    for (const message of messages) this.#message(member, message)
    this.#demands(member, messages)
  }

  /** Merges a datagram's requests, without duplicates, so that one limit applies to the reply. */
  #demands(member: Member, messages: readonly Message[]): void {
    const lists = messages.filter((message) => message.type === 'ids')
    if (lists.length > 0) this.#parts.sync.ids(member, lists)
    const pulled = messages.flatMap((message) => (message.type === 'pull' ? message.ids : []))
    if (pulled.length > 0) this.#parts.sync.pull(member, pulled)
    const wanted = this.#parts.admission.wanted(digestsOf(messages))
    if (wanted.length > 0) this.#parts.answers.giveStatements(member, wanted)
  }

  /** Handles only `statements` and `want`, which the sender needs to get admitted. */
  #fromPending(record: RecordStatement, from: Address, messages: readonly Message[]): void {
    for (const message of messages) {
      if (message.type === 'statements') {
        for (const statement of message.statements) this.#parts.merger.take(statement, record)
      } else if (message.type !== 'want') this.#parts.runtime.ignore('not admitted')
    }
    // Reply with one datagram at most, because the source address may be spoofed.
    const [statements] = packed(this.#parts.admission.wanted(digestsOf(messages)), 1)
    if (statements !== undefined)
      this.#parts.tellAt(record, from, [{ type: 'statements', statements }])
  }

  #message(member: Member, message: Message): void {
    switch (message.type) {
      case 'ping':
        return this.#ping(member, message.sequence, message.view)
      case 'ack':
        this.#parts.prober.answered(member, message.sequence)
        this.#parts.sync.compare(member, message.view)
        return this.remind(member)
      case 'ping-req':
        return this.#parts.prober.help(member, message.sequence, message.target)
      case 'relayed-ack':
        return this.#parts.prober.relayed(member, message.sequence)
      case 'statements':
        return this.#statements(member, message.statements)
      case 'buckets':
        return this.#parts.sync.buckets(member, message.sums)
      case 'blob-get':
        return this.#parts.blobs.get(member, message.digest, message.offset)
      case 'blob-part':
        return this.#parts.blobs.part(member, message)
      case 'vote-request':
      case 'vote':
      case 'renew':
      case 'renewed':
      case 'consent':
      case 'resign':
      case 'vacant':
      case 'voters-request':
        return this.#parts.runtime.emit({ kind: 'message', from: member.id, message })
      // A nack needs no action. #demands handles requests for statements. Beacons and hellos arrive
      // only in discovery datagrams.
      case 'nack':
      case 'ids':
      case 'pull':
      case 'want':
      case 'beacon':
      case 'hello':
        return undefined
    }
  }

  #ping(member: Member, sequence: number, view: bigint): void {
    // A node that has left does not ack, so that peers do not take it for an active member.
    if (this.#parts.self.status !== 'here') return
    this.#parts.runtime.tell(member, [{ type: 'ack', sequence, view: this.#parts.sync.view() }])
    this.#parts.sync.compare(member, view)
    this.remind(member)
  }

  /** Sends a live member the suspicions against it, so that it can refute them. */
  remind(member: Member): void {
    const { tombstones, runtime, suspicions } = this.#parts
    const statements = [...suspicions.against(member), ...tombstones.against(member)]
    if (statements.length > 0) runtime.tell(member, [{ type: 'statements', statements }])
  }

  #statements(member: Member, statements: readonly Statement[]): void {
    for (const statement of statements) {
      this.#parts.broadcasts.heard(statement, member.id)
      this.#parts.merger.take(statement, member.record)
    }
    this.#parts.sync.gave(member)
  }
}

/** The distinct digests that the `want` messages request. */
function digestsOf(messages: readonly Message[]): ReadonlySet<string> {
  return new Set(messages.flatMap((message) => (message.type === 'want' ? message.digests : [])))
}
