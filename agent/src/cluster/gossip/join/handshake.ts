// First contact: beacons, and the hello in which two processes exchange salts, records and
// certificates. An attacker who replays a captured datagram from another address gets no reply.

import type { Opened } from '../../protocol/datagram.ts'
import { type Address, isAmong } from '../../protocol/encoding/address.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import { keyOf, type NodeId } from '../../protocol/encoding/node-id.ts'
import {
  HANDSHAKE_ROOM_BYTES,
  type HandshakeMessage,
  MAX_HANDSHAKE_STATEMENTS,
} from '../../protocol/hello.ts'
import { type BeaconMessage, decodeMessages, encodeMessages } from '../../protocol/message.ts'
import { isSignedBy, type RecordStatement, type Statement } from '../../protocol/statement.ts'
import type { LocalRecord } from '../state/local-record.ts'
import { compareRecords, isHere, type MemberTable } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'
import type { DiscoveryCipher } from './discovery-cipher.ts'

export interface HandshakePort {
  isRevoked(id: NodeId): boolean
  /** Whether this node receives datagrams at the address. */
  isOurs(address: Address): boolean
  /** Our credentials, the most important first. */
  ownStatements(): readonly Statement[]
  /** The revocations that keep this node from joining. */
  takenBack(id: NodeId): readonly Statement[]
  /** The record of a member to refer the node to during a burst of joins. */
  recordOfAnother(id: NodeId): readonly Statement[]
  /** Called for an authenticated hello, with the sender's record and all its statements. */
  met(record: RecordStatement, statements: readonly Statement[], isAnswer: boolean): void
  beaconHeard(id: NodeId): void
}

/** The extra inputs for building the answer to a hello. */
interface Answer {
  /** The requester's salt. */
  readonly salt: Uint8Array
  /** The statements in the request, which need not be sent back. */
  readonly brought: readonly Statement[]
  /** Sent with priority: revocations that affect the requester, or a newer record of its own. */
  readonly besides: readonly Statement[]
  /** A referral to another member, which is more useful to a newcomer than our receipts. */
  readonly another: readonly Statement[]
}

/** The expected number of members that answer a new node's beacon. */
const ANSWERERS = 8
/** Answers are jittered over this time, so that gossip from the first can cancel the others. */
const ANSWER_WITHIN_MS = 60
const NO_ECHO = new Uint8Array(16)

export class Handshake {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  readonly #self: LocalRecord
  readonly #clusterId: Uint8Array
  readonly #discovery: DiscoveryCipher
  readonly #port: HandshakePort

  constructor(
    runtime: Runtime,
    memberTable: MemberTable,
    self: LocalRecord,
    clusterId: Uint8Array,
    discovery: DiscoveryCipher,
    port: HandshakePort,
  ) {
    this.#runtime = runtime
    this.#memberTable = memberTable
    this.#self = self
    this.#clusterId = clusterId
    this.#discovery = discovery
    this.#port = port
  }

  /** `asksAnswer`: the receiver must send a hello, even if it already knows us. */
  beacon(asksAnswer: boolean): Uint8Array {
    const { id, boot, addresses } = this.#self
    const message: BeaconMessage = { type: 'beacon', asksAnswer, nodeId: id, boot, addresses }
    return this.#discovery.seal(encodeMessages([message]))
  }

  /** Sends a hello request, or an answer if `answer` is given. */
  hello(to: Address, answer?: Answer): void {
    const message: HandshakeMessage = {
      type: 'hello',
      wantsAnswer: answer === undefined,
      isAnswer: answer !== undefined,
      sentTo: to,
      echo: answer?.salt ?? NO_ECHO,
      statements: this.#fitting(answer),
    }
    this.#runtime.emit({ kind: 'send', to, bytes: this.#discovery.seal(encodeMessages([message])) })
  }

  received(opened: Opened, from: Address): void {
    const plain = this.#discovery.open(opened)
    if (typeof plain === 'string') return this.#runtime.ignore(plain)
    const messages = decodeMessages(plain, 'discovery', this.#runtime.suite)
    if (isRefused(messages)) return this.#runtime.ignore(messages.refused)
    const [message] = messages
    if (opened.header.form !== 'discovery') return
    if (message?.type === 'beacon') this.#beacon(message, from)
    else if (message?.type === 'hello') this.#hello(message, opened.header.salt, from)
  }

  #beacon(message: BeaconMessage, from: Address): void {
    const { nodeId, boot, addresses, asksAnswer } = message
    // Some networks echo our beacon. Our id from another address means a duplicate identity.
    if (nodeId === this.#self.id && this.#port.isOurs(from)) return
    if (this.#port.isRevoked(nodeId)) return this.#runtime.ignore('revoked')
    // Ignore a captured beacon that is replayed from another address.
    if (!isAmong(from, addresses)) return this.#runtime.ignore('other source')
    if (!asksAnswer) this.#port.beaconHeard(nodeId)
    const isNew = (): boolean => {
      const held = this.#memberTable.get(nodeId)
      if (held === undefined || !isHere(held) || held.record.body.boot < boot) return true
      return !isAmong(from, held.record.body.addresses)
    }
    if (!asksAnswer && !isNew()) return
    const { timers, prng, moment } = this.#runtime
    if (!asksAnswer && prng.fraction() >= ANSWERERS / this.#memberTable.count()) return
    const atMs = moment.nowMs + prng.below(ANSWER_WITHIN_MS)
    timers.set(`answer ${nodeId}`, atMs, () => {
      if (!this.#port.isRevoked(nodeId) && (asksAnswer || isNew())) this.hello(from)
    })
  }

  #hello(message: HandshakeMessage, salt: Uint8Array, from: Address): void {
    const [record] = message.statements
    const reason = this.#reasonAgainst(message, record, salt)
    if (reason !== undefined) return this.#runtime.ignore(reason)
    const ours = record as RecordStatement
    const held = this.#memberTable.get(ours.body.nodeId)
    const known = held?.record.body.boot ?? -1
    // After a disk rollback, the node needs our newer record of it to raise its boot counter.
    const isBehind = held !== undefined && compareRecords(ours, held.record) < 0
    this.#port.met(ours, message.statements, message.isAnswer)
    // Reply unasked to a process that appears superseded, since it may have missed earlier replies.
    // But not in an identity conflict: one side always stays behind, so the replies would never
    // end.
    const isOther = isBehind && Buffer.compare(salt, held.record.body.salt) !== 0
    const isEarlier = isOther && ours.body.status !== 'conflict'
    if (!message.wantsAnswer && !isEarlier) return
    const to = this.#answerTo(ours, from, known)
    if (to === undefined) return this.#runtime.ignore('other source')
    const { nodeId } = ours.body
    this.hello(to, {
      salt,
      brought: message.statements,
      besides: isBehind ? [held.record] : this.#port.takenBack(nodeId),
      another: this.#port.recordOfAnother(nodeId),
    })
  }

  #reasonAgainst(message: HandshakeMessage, record: Statement | undefined, salt: Uint8Array) {
    if (!this.#port.isOurs(message.sentTo)) return 'not sent to us'
    if (message.isAnswer && Buffer.compare(message.echo, this.#self.salt) !== 0) return 'replay'
    if (record?.kind !== 'record') return 'malformed'
    const { nodeId } = record.body
    if (Buffer.compare(record.body.salt, salt) !== 0) return 'other key'
    if (this.#port.isRevoked(nodeId)) return 'revoked'
    const { suite } = this.#runtime
    const isHeld = this.#memberTable.get(nodeId)?.record.digest === record.digest
    if (!isHeld && !isSignedBy(record, keyOf(nodeId), this.#clusterId, suite)) return 'signature'
    return undefined
  }

  /**
   * Replies only to an address in the record, so that an attacker gets nothing even if a replayed
   * hello arrives before the original; see docs/reference/protocol/joining.md.
   */
  #answerTo(record: RecordStatement, from: Address, knownBoot: number): Address | undefined {
    const { addresses, boot } = record.body
    if (isAmong(from, addresses)) return from
    return boot >= knownBoot ? addresses[0] : undefined
  }

  /** Our record and as many of the other statements as fit in a datagram, by priority. */
  #fitting({ brought = [], besides = [], another = [] }: Partial<Answer> = {}): Statement[] {
    const has = new Set(brought.map(({ digest }) => digest))
    const own = this.#port.ownStatements().filter(({ digest }) => !has.has(digest))
    const receipts = own.filter(({ kind }) => kind === 'receipt')
    const credentials = own.filter(({ kind }) => kind !== 'receipt')
    const statements: Statement[] = []
    let left = HANDSHAKE_ROOM_BYTES
    for (const statement of [
      this.#self.record,
      ...besides,
      ...credentials,
      ...another,
      ...receipts,
    ]) {
      if (statement.bytes.length > left || statements.length === MAX_HANDSHAKE_STATEMENTS) continue
      statements.push(statement)
      left -= statement.bytes.length
    }
    return statements
  }
}
