// First contact: beacons, and the hello by which two processes learn each other's salt, record and
// certificate. Nothing is answered that a captured datagram, sent again by somebody else, could
// bring to him. Not here: sealing (discovery-cipher.ts), and what makes a member (admission.ts).

import type { Opened } from '../../protocol/datagram.ts'
import { type Address, isAmong } from '../../protocol/encoding/address.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import { keyOf, type NodeId } from '../../protocol/encoding/node-id.ts'
import {
  HANDSHAKE_ROOM_BYTES,
  HANDSHAKE_STATEMENTS_MOST,
  type HandshakeMessage,
} from '../../protocol/hello.ts'
import { type BeaconMessage, decodeMessages, encodeMessages } from '../../protocol/message.ts'
import { isSignedBy, type RecordStatement, type Statement } from '../../protocol/statement.ts'
import type { Self } from '../state/local-record.ts'
import { compareRecords, isHere, type MemberTable } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'
import type { Discovery } from './discovery-cipher.ts'

export interface HandshakePort {
  isRevoked(id: NodeId): boolean
  /** Is the address one that datagrams reach us at? */
  isOurs(address: Address): boolean
  /** What shows that we are a member, in the order of its weight. */
  ownStatements(): readonly Statement[]
  /** Revocations by which a node that says hello is no member. */
  takenBack(id: NodeId): readonly Statement[]
  /** Of another member, which is to be asked instead of us where many come. */
  recordOfAnother(id: NodeId): readonly Statement[]
  /** A hello that is genuine: its record, and all it brings. */
  met(record: RecordStatement, statements: readonly Statement[], isAnswer: boolean): void
  beaconHeard(id: NodeId): void
}

/** What an answer says that a question does not. */
interface Answer {
  /** Of who has asked. */
  readonly salt: Uint8Array
  /** What has come with the question, and need not be told. */
  readonly brought: readonly Statement[]
  /** What who asked must know first: what is against it, or its own newer record. */
  readonly besides: readonly Statement[]
  /** Whom it may ask instead of us, which helps a newcomer more than our receipts. */
  readonly another: readonly Statement[]
}

/** Members that answer one beacon of a node that is new to all of them. */
const ANSWERERS = 8
/** They do so within this time, in which one of them may already have told the others. */
const ANSWER_WITHIN_MS = 60
const NO_ECHO = new Uint8Array(16)

export class Handshake {
  readonly #runtime: Runtime
  readonly #roster: MemberTable
  readonly #self: Self
  readonly #clusterId: Uint8Array
  readonly #discovery: Discovery
  readonly #port: HandshakePort

  constructor(
    runtime: Runtime,
    roster: MemberTable,
    self: Self,
    clusterId: Uint8Array,
    discovery: Discovery,
    port: HandshakePort,
  ) {
    this.#runtime = runtime
    this.#roster = roster
    this.#self = self
    this.#clusterId = clusterId
    this.#discovery = discovery
    this.#port = port
  }

  /** `asksAnswer`: whoever gets it is to say hello, whatever it thinks of us. */
  beacon(asksAnswer: boolean): Uint8Array {
    const { id, boot, addresses } = this.#self
    const message: BeaconMessage = { type: 'beacon', asksAnswer, nodeId: id, boot, addresses }
    return this.#discovery.seal(encodeMessages([message]))
  }

  /** Says hello to an address, or answers who has asked. */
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
    // Our own comes back from some networks; from elsewhere it is another's with our identity.
    if (nodeId === this.#self.id && this.#port.isOurs(from)) return
    if (this.#port.isRevoked(nodeId)) return this.#runtime.ignore('revoked')
    // Who sends a captured beacon again from elsewhere gets nothing.
    if (!isAmong(from, addresses)) return this.#runtime.ignore('other source')
    if (!asksAnswer) this.#port.beaconHeard(nodeId)
    const isNew = (): boolean => {
      const held = this.#roster.get(nodeId)
      if (held === undefined || !isHere(held) || held.record.body.boot < boot) return true
      return !isAmong(from, held.record.body.addresses)
    }
    if (!asksAnswer && !isNew()) return
    const { agenda, dice, moment } = this.#runtime
    if (!asksAnswer && dice.fraction() >= ANSWERERS / this.#roster.count()) return
    const atMs = moment.nowMs + dice.below(ANSWER_WITHIN_MS)
    agenda.set(`answer ${nodeId}`, atMs, () => {
      if (!this.#port.isRevoked(nodeId) && (asksAnswer || isNew())) this.hello(from)
    })
  }

  #hello(message: HandshakeMessage, salt: Uint8Array, from: Address): void {
    const [record] = message.statements
    const reason = this.#reasonAgainst(message, record, salt)
    if (reason !== undefined) return this.#runtime.ignore(reason)
    const ours = record as RecordStatement
    const held = this.#roster.get(ours.body.nodeId)
    const known = held?.record.body.boot ?? -1
    // A disk that was rolled back: the node learns what others have of it, and starts above.
    const isBehind = held !== undefined && compareRecords(ours, held.record) < 0
    this.#port.met(ours, message.statements, message.isAnswer)
    // Whose process is held to be an earlier one may have missed all who told it so. One of two
    // with one identity stays behind the other, and would be told without end.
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
    const isHeld = this.#roster.get(nodeId)?.record.digest === record.digest
    if (!isHeld && !isSignedBy(record, keyOf(nodeId), this.#clusterId, suite)) return 'signature'
    return undefined
  }

  /**
   * Only to a place that the record names, so that whoever sends a captured hello again before its
   * sender is heard gets nothing; see docs/reference/protocol/joining.md.
   */
  #answerTo(record: RecordStatement, from: Address, knownBoot: number): Address | undefined {
    const { addresses, boot } = record.body
    if (isAmong(from, addresses)) return from
    return boot >= knownBoot ? addresses[0] : undefined
  }

  /** Our record and what shows that we are a member, as much as a datagram holds. */
  #fitting({ brought = [], besides = [], another = [] }: Partial<Answer> = {}): Statement[] {
    const has = new Set(brought.map(({ digest }) => digest))
    const own = this.#port.ownStatements().filter(({ digest }) => !has.has(digest))
    const receipts = own.filter(({ kind }) => kind === 'receipt')
    const papers = own.filter(({ kind }) => kind !== 'receipt')
    const statements: Statement[] = []
    let left = HANDSHAKE_ROOM_BYTES
    for (const statement of [this.#self.record, ...besides, ...papers, ...another, ...receipts]) {
      if (statement.bytes.length > left || statements.length === HANDSHAKE_STATEMENTS_MOST) continue
      statements.push(statement)
      left -= statement.bytes.length
    }
    return statements
  }
}
